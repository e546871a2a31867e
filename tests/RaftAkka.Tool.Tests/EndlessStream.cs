namespace RaftAkka.Tool.Tests;

/// <summary>Input that blocks forever.</summary>
internal sealed class EndlessStream : MemoryStream
{
    private readonly ManualResetEventSlim _never = new(false);

    public override int Read(Span<byte> buffer)
    {
        _never.Wait();
        return 0;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));
}
