using System.Buffers.Binary;

namespace RaftAkka.Etcd.Http;

/// <summary>The start of a frame of HTTP/2 (RFC 9113, 4.1).</summary>
internal readonly record struct FrameHead(int Length, byte Type, int Stream)
{
    public const int Bytes = 9;

    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte WindowUpdate = 8;

    public bool IsData => Type == Data;

    /// <summary>Whether the frame begins the headers of a request, or its trailers.</summary>
    public bool IsHeaders => Type == Headers;

    public bool OpensConnectionWindow => this is { Type: WindowUpdate, Stream: 0, Length: sizeof(int) };

    public static FrameHead Parse(ReadOnlySpan<byte> head) => new(
        Length: BinaryPrimitives.ReadInt32BigEndian(head) >>> 8,
        Type: head[3],
        Stream: BinaryPrimitives.ReadInt32BigEndian(head[5..]) & int.MaxValue);
}
