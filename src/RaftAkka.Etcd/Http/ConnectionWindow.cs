using System.IO.Pipelines;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// How many bytes of answers the client of an HTTP/2 connection still accepts (RFC 9113, 6.9). Thread-safe.
/// </summary>
internal sealed class ConnectionWindow
{
    private const int InitialBytes = 65_535;

    private long _bytes = InitialBytes;

    public bool IsClosed => Interlocked.Read(ref _bytes) <= 0;

    public void Open(int bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>The output of a connection. Its DATA frames use up the window.</summary>
    public PipeWriter Observe(PipeWriter output) => new Writer(output, this);

    private sealed class Writer(PipeWriter output, ConnectionWindow window) : PipeWriter
    {
        private readonly byte[] _head = new byte[FrameHead.Bytes];
        private Memory<byte> _buffer;

        // A write can end anywhere in a frame's head or payload.
        private int _headBytesSeen;
        private int _payloadBytesLeft;

        public override bool CanGetUnflushedBytes => output.CanGetUnflushedBytes;

        public override long UnflushedBytes => output.UnflushedBytes;

        public override Memory<byte> GetMemory(int sizeHint = 0) => _buffer = output.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public override void Advance(int bytes)
        {
            for (var written = _buffer.Span[..bytes]; !written.IsEmpty;)
                written = written[(_payloadBytesLeft > 0 ? SkipPayload(written) : ReadHead(written))..];
            _buffer = _buffer[bytes..];
            output.Advance(bytes);
        }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
            output.FlushAsync(cancellationToken);

        public override void CancelPendingFlush() => output.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => output.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) =>
            output.CompleteAsync(exception);

        private int SkipPayload(ReadOnlySpan<byte> written)
        {
            var taken = Math.Min(_payloadBytesLeft, written.Length);
            _payloadBytesLeft -= taken;
            return taken;
        }

        private int ReadHead(ReadOnlySpan<byte> written)
        {
            var taken = Math.Min(FrameHead.Bytes - _headBytesSeen, written.Length);
            written[..taken].CopyTo(_head.AsSpan(_headBytesSeen));
            _headBytesSeen += taken;
            if (_headBytesSeen < FrameHead.Bytes) return taken;

            var frame = FrameHead.Parse(_head);
            if (frame.IsData) Interlocked.Add(ref window._bytes, -frame.Length);
            _headBytesSeen = 0;
            _payloadBytesLeft = frame.Length;
            return taken;
        }
    }
}
