using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Lets Kestrel read requests of HTTP/2 only as fast as the thread pool begins them. By itself, it builds a
/// stream for every request that has arrived, and a burst fills the heap before a budget sees any of it.
/// </summary>
/// <param name="pool">Queues work behind Kestrel's requests.</param>
internal sealed class RequestPace(PipeScheduler pool)
{
    private const int QueuedMax = 64;
    private const int ReturnedAtOnce = QueuedMax / 2;

    private long _taken;

    private SemaphoreSlim Places { get; } = new(QueuedMax);

    /// <summary>The input of a connection, from the preface on.</summary>
    public PipeReader Apply(PipeReader input, ConnectionMemory memory) => new Reader(input, this, memory);

    // The pool's queue is in order, so places return when it has begun the requests of the turn before. With
    // those that Kestrel has yet to queue, about twice as many requests as places may wait.
    private void OnTaken()
    {
        if (Interlocked.Increment(ref _taken) % ReturnedAtOnce == 0)
            pool.Schedule(places => ((SemaphoreSlim)places!).Release(ReturnedAtOnce), Places);
    }

    private sealed class Reader(PipeReader input, RequestPace pace, ConnectionMemory memory) : PipeReader
    {
        private const int PrefaceBytes = 24;
        private const byte HeadersFrame = 1;
        private const int FrameHeadBytes = 9;

        private ReadOnlySequence<byte> _unread;

        // Where the first frame that has not passed yet begins, counted from the first unread byte.
        private long _passed = PrefaceBytes;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            memory.Update();
            while (true)
            {
                var read = await input.ReadAsync(cancellationToken);
                _unread = read.Buffer;
                while (NextFrame() is var (bytes, isHeaders))
                {
                    if (isHeaders && !pace.Places.Wait(0, CancellationToken.None))
                    {
                        if (_passed > 0) return PassedPartOf(read);
                        await pace.Places.WaitAsync(CancellationToken.None);
                    }

                    Pass(bytes, isHeaders);
                }

                if (read.IsCompleted) _passed = Math.Max(_passed, _unread.Length);
                if (_passed > 0 || read.IsCompleted || read.IsCanceled) return PassedPartOf(read);
                input.AdvanceTo(_unread.Start, _unread.End);
            }
        }

        public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
        {
            _passed -= _unread.Slice(0, consumed).Length;
            _unread = default;
            input.AdvanceTo(consumed, examined);
        }

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return false;
        }

        public override void CancelPendingRead() => input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => input.Complete(exception);

        private ReadResult PassedPartOf(ReadResult read) =>
            _passed >= _unread.Length ? read : new(_unread.Slice(0, _passed), read.IsCanceled, false);

        private void Pass(int bytes, bool isHeaders)
        {
            _passed += bytes;
            if (!isHeaders) return;

            pace.OnTaken();
            memory.OnHeaders();
        }

        // A frame begins with three bytes of length, and its type. Null if these have not arrived yet.
        private (int Bytes, bool IsHeaders)? NextFrame()
        {
            if (_passed >= _unread.Length) return null;

            var frame = new SequenceReader<byte>(_unread.Slice(_passed));
            return frame.TryReadBigEndian(out int start)
                ? (FrameHeadBytes + (start >>> 8), (byte)start == HeadersFrame)
                : null;
        }
    }
}
