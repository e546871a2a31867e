using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// A command with its headers. Between instances, both travel as one value whose name no class has. An
/// instance of 0.7.0 would skip a field behind the command, and store the events without headers. This value
/// it forwards whole, and fails with that name in the error if it has the aggregate.
/// </summary>
internal sealed record CommandWithHeaders : TypedBytes
{
    private const string WireName = "a command with headers, which need RaftAkka 0.8.0";

    public CommandWithHeaders(TypedBytes command, byte[] headers)
        : base(command) => Headers = headers;

    /// <summary>What <see cref="HeaderCodec"/> has written.</summary>
    public byte[] Headers { get; }

    /// <param name="arrived">The body of a request, as another instance has written it.</param>
    public static TypedBytes Unwrap(TypedBytes arrived)
    {
        if (arrived.Name != WireName) return arrived;

        var fields = new Unpacker(arrived.Bytes);
        return new CommandWithHeaders(Read(ref fields), fields.Rest.ToArray());
    }

    public override Packer WriteTo(Packer fields)
    {
        using var both = new Packer();
        return fields.Text(WireName).Bytes(base.WriteTo(both).Raw(Headers).Written);
    }
}
