using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Lets Kestrel read HTTP/2 requests only as fast as the thread pool starts them. Otherwise Kestrel creates a
/// stream for every request that has arrived, and a burst fills the heap before any memory budget applies.
/// </summary>
/// <param name="queue">Queues work behind Kestrel's requests.</param>
internal sealed class RequestPace(Action<Action> queue)
{
    private const int QueuedMax = 64;
    private const int ReturnedAtOnce = QueuedMax / 2;

    private long _taken;

    private SemaphoreSlim Places { get; } = new(QueuedMax);

    /// <summary>
    /// Queues work on the pool's global queue, as Kestrel does with requests.
    /// <see cref="PipeScheduler.ThreadPool"/> and tasks use the thread's local queue, whose work would
    /// overtake the requests.
    /// </summary>
    public static void QueueGlobally(Action work) =>
        ThreadPool.UnsafeQueueUserWorkItem(static run => run(), work, preferLocal: false);

    /// <summary>Wraps a connection's input, which must start at the HTTP/2 preface.</summary>
    public PipeReader Apply(PipeReader input, Action onHeaders, Func<Task> beforeReset) =>
        new Reader(input, this, onHeaders, beforeReset);

    // The pool's queue is FIFO, so permits are released once the pool has started the previous batch of
    // requests. Counting those that Kestrel has yet to queue, about twice as many requests as permits may
    // wait.
    private void OnTaken()
    {
        if (Interlocked.Increment(ref _taken) % ReturnedAtOnce == 0)
            queue(() => Places.Release(ReturnedAtOnce));
    }

    private sealed class Reader(PipeReader input, RequestPace pace, Action onHeaders, Func<Task> beforeReset)
        : PipeReader
    {
        private const int PrefaceBytes = 24;
        private const int FrameHeadBytes = 9;
        private const byte HeadersType = 1, ResetType = 3;

        private ReadOnlySequence<byte> _unread;

        // The offset of the first frame not yet passed to Kestrel, counted from the first unread byte.
        private long _passed = PrefaceBytes;

        // The requests passed to Kestrel since it last consumed all passed bytes. They are limited because
        // each is charged for the maximum header size.
        private int _requests;

        // Whether a request that was passed to Kestrel may still be in the pool's queue.
        private bool _mayBeQueued;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            while (true)
            {
                var read = await input.ReadAsync(cancellationToken);
                _unread = read.Buffer;
                while (NextFrame() is var (length, type))
                {
                    // Delay the reset, because Kestrel skips a request that is reset while queued. The
                    // endpoint could then not drop its headers, and they would be charged to the connection
                    // forever.
                    if (type == ResetType && _mayBeQueued)
                    {
                        if (_passed > 0) return PassedPartOf(read);
                        await beforeReset();
                        _mayBeQueued = false;
                    }

                    var isHeaders = type == HeadersType;
                    if (isHeaders && (_requests == QueuedMax || !pace.Places.Wait(0, CancellationToken.None)))
                    {
                        if (_passed > 0) return PassedPartOf(read);
                        await pace.Places.WaitAsync(CancellationToken.None);
                    }

                    _passed += FrameHeadBytes + length;
                    if (!isHeaders) continue;

                    _requests++;
                    _mayBeQueued = true;
                    pace.OnTaken();
                    onHeaders();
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

        private ReadResult PassedPartOf(ReadResult read) =>
            _passed >= _unread.Length ? read : new(_unread.Slice(0, _passed), read.IsCanceled, false);

        // RFC 9113, 4.1. Null if the frame's head has not arrived yet.
        private (int Length, byte Type)? NextFrame()
        {
            if (_unread.Length - _passed < FrameHeadBytes) return null;

            var head = new SequenceReader<byte>(_unread.Slice(_passed));
            return head.TryReadBigEndian(out int start) ? (start >>> 8, (byte)start) : null;
        }
    }
}
