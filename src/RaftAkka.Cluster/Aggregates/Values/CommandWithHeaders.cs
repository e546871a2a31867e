using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// A command with its headers. Between instances, both travel as one value under a type name that no class
/// has. Release 0.8.0 reads only this form, so the name must stay as it is.
/// </summary>
internal sealed record CommandWithHeaders : TypedBytes
{
    private const string WireName = "a command with headers, which need RaftAkka 0.8.0";

    public CommandWithHeaders(TypedBytes command, byte[] headers)
        : base(command) => Headers = headers;

    /// <summary>The headers as encoded by <see cref="HeaderCodec"/>.</summary>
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
