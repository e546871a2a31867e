using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// What a retry must match besides the first hash of its fingerprint. Release 0.8.0 compares whole
/// fingerprints, so these bytes are appended to the outcome, where that release ignores them. From feature
/// level 7 on, the journal also appends them to the fingerprint of a key that outlasts its outcome.
/// </summary>
/// <param name="SecondHash">
/// The second hash of the command's <see cref="Fingerprint"/>; empty if it has none.
/// </param>
/// <param name="Caller">Who has sent the command.</param>
internal readonly record struct OutcomeTail(byte[] SecondHash, CallerHashes Caller)
{
    public static OutcomeTail Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return new(
            fields.HasMore ? fields.Bytes().ToArray() : [],
            fields.HasMore ? new CallerHashes(fields.Number(), fields.Number()) : default);
    }

    public Packer WriteTo(Packer fields)
    {
        if (Caller != default) return fields.Bytes(SecondHash).Number(Caller.User).Number(Caller.Tenant);

        return SecondHash is [] ? fields : fields.Bytes(SecondHash);
    }
}
