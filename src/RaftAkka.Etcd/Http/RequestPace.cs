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
    public PipeReader Apply(PipeReader input, ConnectionStreams streams) => new Reader(input, this, streams);

    // The pool's queue is in order, so places return when it has begun the requests of the turn before. With
    // those that Kestrel has yet to queue, about twice as many requests as places may wait.
    private void OnTaken()
    {
        if (Interlocked.Increment(ref _taken) % ReturnedAtOnce == 0)
            pool.Schedule(places => ((SemaphoreSlim)places!).Release(ReturnedAtOnce), Places);
    }

    private sealed class Reader(PipeReader input, RequestPace pace, ConnectionStreams streams) : PipeReader
    {
        private const int PrefaceBytes = 24;

        private ReadOnlySequence<byte> _unread;

        // Where the first frame that has not passed yet begins, counted from the first unread byte.
        private long _passed = PrefaceBytes;

        // The requests that have passed since Kestrel last took all. Each counts with the largest headers.
        private int _requests;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            streams.IsReading = true;
            while (true)
            {
                var read = await input.ReadAsync(cancellationToken);
                _unread = read.Buffer;
                while (NextFrame() is { } frame)
                {
                    if (frame.IsHeaders
                        && (_requests == QueuedMax || !pace.Places.Wait(0, CancellationToken.None)))
                    {
                        if (_passed > 0) return PassedPartOf(read);
                        await pace.Places.WaitAsync(CancellationToken.None);
                    }

                    Pass(frame);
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
            if (_passed == 0) _requests = 0;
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

        private ReadResult PassedPartOf(ReadResult read)
        {
            streams.IsReading = false;
            return _passed >= _unread.Length ? read : new(_unread.Slice(0, _passed), read.IsCanceled, false);
        }

        private void Pass(FrameHead frame)
        {
            if (_passed == 0) streams.OnInput();
            _passed += FrameHead.Bytes + frame.Length;
            if (frame.IsHeaders)
            {
                _requests++;
                pace.OnTaken();
                streams.OnHeaders(frame.Stream);
            }

            if (frame.FinishesRequest) streams.OnFinished(frame.Stream);
        }

        // Null if the head has not arrived yet.
        private FrameHead? NextFrame()
        {
            if (_passed >= _unread.Length) return null;

            var head = new SequenceReader<byte>(_unread.Slice(_passed));
            return head.TryReadBigEndian(out int start) && head.TryRead(out var flags)
                && head.TryReadBigEndian(out int stream)
                ? new FrameHead(Length: start >>> 8, Type: (byte)start, flags, stream & int.MaxValue)
                : null;
        }
    }

    // RFC 9113, 4.1.
    private readonly record struct FrameHead(int Length, byte Type, byte Flags, int Stream)
    {
        public const int Bytes = 9;

        private const byte Data = 0;
        private const byte Headers = 1;
        private const byte Reset = 3;
        private const byte EndStream = 1;

        public bool IsHeaders => Type == Headers;

        public bool FinishesRequest => Type == Reset || (Type is Data or Headers && (Flags & EndStream) != 0);
    }
}
