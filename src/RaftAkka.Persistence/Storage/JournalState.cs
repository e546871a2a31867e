using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>One opened state, with all that is cached from it.</summary>
internal sealed class JournalState
{
    private readonly IStateWriter _state;
    private readonly Polls _polls;
    private readonly Counters _counters;
    private readonly EventCommands _events;
    private readonly SnapshotCommands _snapshots;

    public JournalState(IStateWriter state, Polls polls)
    {
        (_state, _polls, _counters) = (state, polls, Counters.Read(state));
        var ids = new IdTable(state, _counters);
        _events = new EventCommands(state, _counters, ids, polls);
        _snapshots = new SnapshotCommands(state, _counters, ids);
        polls.OnOpened(_counters);
    }

    /// <param name="command">A valid command.</param>
    /// <param name="now">Its time in the log, in ticks.</param>
    public Outcome Apply(in Request command, long now)
    {
        _snapshots.Expire(now);
        var lastId = _counters.LastId;
        var outcome = command.Kind switch
        {
            RequestKind.Write => _events.Write(command),
            RequestKind.DeleteEvents => _events.Delete(command),
            RequestKind.Advance => _events.Advance(command),
            RequestKind.Stage => _snapshots.Stage(command, now),
            RequestKind.SaveSnapshot => _snapshots.Save(command),
            RequestKind.DeleteSnapshots => _snapshots.Delete(command),
            _ => throw new ArgumentException($"{command.Kind} is no command.", nameof(command)),
        };
        if (_counters.LastId > lastId) _polls.OnIdAdded();
        return outcome;
    }

    public void EndBatch() => _counters.WriteIfChanged(_state);
}
