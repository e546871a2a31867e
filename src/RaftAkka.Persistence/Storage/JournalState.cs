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
    private readonly Losses _losses;
    private readonly Erasures _erasures;
    private readonly ImportCommands _import;
    private readonly ReminderTable _reminderTable;
    private readonly ReminderCommands _reminders;

    public JournalState(IStateWriter state, Polls polls, ReminderPolls reminderPolls)
    {
        (_state, _polls, _counters) = (state, polls, Counters.Read(state));
        var ids = new IdTable(state, _counters);
        _events = new EventCommands(state, _counters, ids, polls);
        _snapshots = new SnapshotCommands(state, _counters, ids);
        _reminderTable = new ReminderTable(state, _counters, reminderPolls);
        _reminders = new ReminderCommands(state, _reminderTable, ids, _events);
        _erasures = new Erasures(state, _counters, ids, _events, _snapshots, _reminderTable);
        _import = new ImportCommands(state, _counters, ids, _events, polls);
        _losses = new Losses(state, _counters, ids, _events);
        Projections = new ProjectionCommands(state, _counters, ids, _events, _losses, polls);
        Projections.Load();
        polls.OnOpened(_counters);
        reminderPolls.OnOpened(state);
    }

    public Counters Counters => _counters;

    public ProjectionCommands Projections { get; }

    /// <param name="command">A valid command.</param>
    /// <param name="now">Its time in the log, in ticks.</param>
    public Result Apply(in JournalCall command, long now)
    {
        _snapshots.Expire(now);
        if (_erasures.IsOutdated(command)) return new Result(Status.Erased, 0, _counters.LastOffset);
        if (_losses.Check(command) is { } refusal) return refusal;

        var lastId = _counters.LastId;
        var outcome = command.Kind switch
        {
            CallKind.Write when _erasures.HasErased(command.Name, command.From) => new(Status.Conflict),
            CallKind.Stage or CallKind.SaveSnapshot when KnownOffset.Of(command) is null
                && _erasures.HasErased(command.Name, command.To) => new(Status.Gone),
            CallKind.Erase or CallKind.DeleteEvents => Projections.Delete(command, _erasures),
            CallKind.Import => _import.Import(command),
            CallKind.EndImport => _import.End(command),
            CallKind.ImportProjections => _import.ImportProjections(command),
            CallKind.Write or CallKind.ChangeReminders or CallKind.ClaimReminders
                when _import.IsUnfinished != (command.Source == Source.All) => new Result(Status.Conflict),
            CallKind.Write when command.Reminders.IsEmpty => _events.Write(command),
            CallKind.Write or CallKind.ChangeReminders => _reminders.Change(command, now),
            CallKind.ClaimReminders => _reminders.Claim(command, now),
            CallKind.Advance => _events.Advance(command),
            CallKind.Stage => _snapshots.Stage(command, now),
            CallKind.SaveSnapshot => _snapshots.Save(command),
            CallKind.DeleteSnapshots => _snapshots.Delete(command),
            _ when command.ChangesProjection =>
                _import.IsUnfinished ? new Result(Status.Gone) : Projections.Apply(command),
            _ => throw new ArgumentException($"{command.Kind} is no command.", nameof(command)),
        };
        _reminderTable.EndCommand();
        if (_counters.LastId > lastId) _polls.OnIdAdded();
        if (command.Kind == CallKind.ImportProjections) Projections.Load();
        if (command.Kind != CallKind.Erase || outcome.Count == 0) return outcome;

        _polls.OnErased(command.Name);
        Projections.OnErased(command.Name);
        return outcome;
    }

    /// <inheritdoc cref="Losses.AddGap"/>
    public Result OnLoss(long now, long? committed)
    {
        _polls.OnOpened(_counters);
        var (gap, moved) = _losses.AddGap(now, committed ?? _counters.LastOffset);
        Projections.OnLoss(gap, moved);
        return default;
    }

    public void EndBatch() => _counters.WriteIfChanged(_state);
}
