using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

// Watches. Each client knows how far it has come, so that any server can continue its watch.
public sealed partial class KeyValueMachine : ILongPolling
{
    /// <inheritdoc/>
    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
    {
        ArgumentNullException.ThrowIfNull(wake);
        var bytes = query.Span;
        var guard = Guard.Remove(ref bytes);
        var canWait = Request.TryDecode(bytes, out var request) && request.Kind == RequestKind.Watch
            && WatchRead.AnswerWithoutReading(_state, request.Watch) is null
            && !WatchRead.IsLong(_state, request.Watch);
        return canWait ? new Poll(this, request.Watch, wake, guard) : null;
    }

    private void Replace(KeyValueState state)
    {
        var seen = Revision;
        _state = state;
        (_state.Watches, _state.Creations, _state.Shares) = (_watches, new CreationIndexes(state), _shares);
        _watches.OnReplaced(seen);
    }

    private sealed class Poll(KeyValueMachine machine, WatchRequest request, Action wake, Guard? guard) : ILongPoll
    {
        private readonly Watch _watch = new(request.Query, request.Cursor, wake);
        private bool _isRunning = request.IsRunning;

        public bool TryAnswer(out ReadOnlyMemory<byte> answer)
        {
            answer = Read(out var isIdle);
            if (!isIdle || _watch.OwesProgress) return true;

            _isRunning = true;
            _watch.Pass(machine.Revision);
            if (_watch.Place is null) machine._watches.Add(_watch);
            return false;
        }

        public ReadOnlyMemory<byte> Answer() => Read(out _);

        public void Dispose() => machine._watches.Remove(_watch);

        private byte[] Read(out bool isIdle)
        {
            isIdle = false;
            if (guard?.RefusalOf([], machine._state) is { } refusal) return refusal;

            // A watch that still waits needs none of the changes since it began to.
            if (_watch.Place is not null) _watch.Pass(machine.Revision);

            var now = new WatchRequest(_watch.Query, _watch.Cursor) { IsRunning = _isRunning };
            if (!WatchRead.IsLong(machine._state, now)) return new WatchRead(machine._state, now).Answer(out isIdle);

            // The client asks again, and that query runs beside the commands.
            return Reply.Watch(_watch.Cursor, count: 0, items: []);
        }
    }
}
