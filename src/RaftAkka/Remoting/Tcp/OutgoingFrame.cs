using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// A frame to send: Akka's bytes, with the deferred message in place of their placeholder if they have one.
/// </summary>
internal readonly ref struct OutgoingFrame
{
    private readonly ReadOnlySpan<byte> _whole;
    private readonly RaftFrame _around;
    private readonly DeferredMessage? _deferred;

    public OutgoingFrame(ReadOnlySpan<byte> whole)
    {
        _whole = whole;
        Length = whole.Length;
    }

    public OutgoingFrame(RaftFrame around, DeferredMessage message)
    {
        _around = around;
        _deferred = message;
        Length = around.SizeWith(message.Bytes);
    }

    /// <summary>The size on the wire, without the four bytes that announce it.</summary>
    public int Length { get; }

    /// <summary>The deferred message; null for none.</summary>
    public object? Message => _deferred?.Message;

    public void WriteTo(ref ProtoWriter writer)
    {
        if (_deferred is not { } message)
        {
            writer.Raw(_whole);
            return;
        }

        _around.WriteHead(ref writer, message.Bytes);
        message.WriteTo(ref writer);
        _around.WriteTail(ref writer);
    }
}
