using System.Buffers;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>Who owns one worker's slices.</summary>
/// <param name="Token">
/// The random number of the last claim; 0 if nobody owns them. In a pause, it stays until the worker stops.
/// </param>
/// <param name="Failure">Why the owner is retrying an event, in UTF-8; empty if it is not.</param>
internal readonly record struct SliceOwner(long Token, ReadOnlyMemory<byte> Failure = default)
{
    /// <summary>
    /// Whether a handler may still be running although the worker has no events left: the worker abandoned
    /// the handler, or its event was skipped. Only the worker's next claim clears this. Never true below
    /// feature level 2.
    /// </summary>
    public bool HasStrayHandler { get; init; }

    /// <summary>Whether the worker has yet to confirm a pause.</summary>
    public bool MayRun => Token != 0 || HasStrayHandler;

    /// <summary>Ends the claim. A pause keeps the token until the worker confirms it.</summary>
    public SliceOwner EndClaim(bool isPaused) =>
        this with { Token = isPaused ? Token : 0, Failure = default };
}

/// <summary>
/// What the journal stores about a projection. It is immutable, including its arrays. The encoding has one
/// offset for each range of slices with the same offset. Then come the workers with a stray handler, each
/// encoded as the offset of an empty range, which 0.3.0 ignores.
/// </summary>
/// <param name="Tag">The tag of its events; empty for all events.</param>
/// <param name="Owners">One for each worker.</param>
/// <param name="Offsets">For each slice, the offset up to which its events are handled.</param>
internal sealed record ProjectionRecord(byte[] Tag, SliceOwner[] Owners, long[] Offsets)
{
    private static readonly SearchValues<byte> NameBytes =
        SearchValues.Create("-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"u8);

    public bool IsPaused { get; init; }

    /// <summary>
    /// Set when the journal loses events, and cleared when an operator resets or resumes the projection.
    /// Below feature level 7, the first worker to claim its slices clears it.
    /// </summary>
    public bool HasLoss { get; init; }

    public long Skipped { get; init; }

    /// <summary>
    /// The number of events that were deleted before the projection handled them. Only log entries below
    /// feature level 7 use it.
    /// </summary>
    public long Deleted { get; init; }

    public Source Source => Tag.Length == 0 ? Source.All : Source.Tag;

    /// <summary>Whether bytes are a valid name: letters, digits, dots, dashes or underscores.</summary>
    public static bool IsName(ReadOnlySpan<byte> name) =>
        name.Length is > 0 and <= JournalLimits.ProjectionNameMax && !name.ContainsAnyExcept(NameBytes);

    /// <summary>The writer of the events that a projection emits.</summary>
    public static byte[] WriterOf(ReadOnlySpan<byte> name) => [.. "projection:"u8, .. name];

    public static ProjectionRecord Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var record = new ProjectionRecord(
            fields.Bytes(JournalLimits.TagBytesMax).ToArray(), new SliceOwner[fields.Number(Slices.Count)],
            new long[Slices.Count])
        {
            IsPaused = fields.Number() > 0,
            HasLoss = fields.Number() > 0,
            Skipped = fields.Number(),
            Deleted = fields.Number(),
        };
        foreach (ref var owner in record.Owners.AsSpan())
            owner = new(fields.Number(), fields.Bytes(JournalLimits.FailureBytesMax).ToArray());
        while (fields.HasMore)
        {
            var slice = (int)fields.Number(Slices.Count);
            if (slice < Slices.Count)
            {
                record.Offsets.AsSpan(slice).Fill(fields.Number());
                continue;
            }

            var worker = fields.Number(record.Owners.Length - 1);
            record.Owners[worker] = record.Owners[worker] with { HasStrayHandler = true };
        }

        return record;
    }

    public Packer WriteTo(Packer fields)
    {
        fields.Bytes(Tag).Number(Owners.Length).Number(IsPaused ? 1 : 0).Number(HasLoss ? 1 : 0);
        fields.Number(Skipped).Number(Deleted);
        foreach (var owner in Owners) fields.Number(owner.Token).Bytes(owner.Failure.Span);
        Slices.WriteOffsets(fields, Offsets);
        for (var worker = 0; worker < Owners.Length; worker++)
            if (Owners[worker].HasStrayHandler) fields.Number(Slices.Count).Number(worker);
        return fields;
    }

    public bool IsOwner(long worker, long token) =>
        !IsPaused && token > 0 && worker < Owners.Length && Owners[worker].Token == token;

    public Slices SlicesOf(long worker) => Slices.OfWorker(worker, Owners.Length);

    public long LowestOffset(Slices slices) => Offsets.AsSpan(slices.First..slices.End).Min();

    /// <summary>Ends all claims. No worker reads or stores anything until it has claimed again.</summary>
    public ProjectionRecord WithoutOwners() => this with { Owners = new SliceOwner[Owners.Length] };

    /// <summary>Ends the claim of the worker that owns a slice. A pause still waits for that
    /// worker.</summary>
    public ProjectionRecord WithoutClaimOf(int slice) =>
        WithOwnerOf(slice, owner => owner.EndClaim(IsPaused));

    public ProjectionRecord WithOwnerOf(int slice, Func<SliceOwner, SliceOwner> change) => this with
    {
        Owners =
            [.. Owners.Select((owner, worker) => SlicesOf(worker).Contains(slice) ? change(owner) : owner)],
    };

    public ProjectionRecord WithOwner(long worker, SliceOwner owner) =>
        this with { Owners = [.. Owners[..(int)worker], owner, .. Owners[((int)worker + 1)..]] };
}
