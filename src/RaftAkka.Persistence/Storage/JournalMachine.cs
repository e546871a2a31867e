using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// The state machine of a journal's servers: events, their indexes, and snapshots, in RocksDB. It never
/// deserializes an event or a snapshot, so a server needs none of the application's types.
/// </summary>
/// <remarks>
/// Each event is stored once, under its offset, with one small key for its id and one for each tag. A write
/// names the highest sequence number that its writer knows, and fails if the id has a higher one. So the
/// client sends one write of an id at a time.
/// <para>
/// The client of a query holds its offset. It reads pages from views until it reaches the end, and then
/// polls. Polls are answered from the newest 2 to 4 MiB of events in memory; an older offset sends the client
/// back to the pages.
/// </para>
/// </remarks>
public sealed class JournalMachine :
    IDiskStateMachine, ILongPolling, ICommandValidator, IFeatureLevels, ILossAware, IJournalEnd,
    IGrowingMachine
{
    private readonly Polls _polls = new();
    private readonly ReminderPolls _reminderPolls = new();
    private JournalState? _state;

    /// <inheritdoc/>
    public byte FeatureLevelMax => JournalCall.FeatureLevelMax;

    long? IJournalEnd.LastOffset => _state?.Counters.LastOffset;

    byte IJournalEnd.FeatureLevelOfState => _state?.Counters.HasNewKeys == true ? (byte)1 : (byte)0;

    private JournalState State =>
        _state ?? throw new InvalidOperationException("The machine has no state yet.");

    /// <inheritdoc/>
    public IStorageEngine CreateEngine(string directory) => new RocksDbEngine(directory);

    /// <inheritdoc/>
    public void Open(IStateWriter state)
    {
        ArgumentNullException.ThrowIfNull(state);
        _state = new JournalState(state, _polls, _reminderPolls);
    }

    /// <inheritdoc/>
    public string? Validate(ReadOnlySpan<byte> command)
    {
        try
        {
            JournalCall.DecodeCommand(command);
            return null;
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    /// <inheritdoc/>
    public byte FeatureLevelOf(ReadOnlySpan<byte> command) => JournalCall.FeatureLevelOf(command);

    Growth IGrowingMachine.GrowthOf(ReadOnlySpan<byte> command) => JournalCall.Decode(command) switch
    {
        { Kind: CallKind.Advance } or { IsWriteProbe: true } => new(command.Length),

        { Kind: CallKind.ClaimSlices } => new(0),

        // An actor needs a snapshot before it can delete its events.
        { Kind: CallKind.SaveSnapshot } => new(command.Length, MayUseSpare: true),
        { Kind: CallKind.Stage } chunk => new(Math.Max(command.Length, chunk.Earliest), MayUseSpare: true),
        var other => new(other.Data.Length + ReminderEdit.GrowthOf(other)),
    };

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        if (command.LossTime is { } now)
            return State.OnLoss(now, LeaderCommand.Decode(command.Body.Span)?.CommittedOffset).Encode();

        JournalCall request;
        try
        {
            request = JournalCall.DecodeCommand(command.Body.Span);
        }
        catch (InvalidDataException e)
        {
            // The leader has validated the command, so it runs a newer version or another machine.
            throw new UnknownCommandException($"The journal cannot apply a command: {e.Message}.", e);
        }

        return State.Apply(request, command.Time.UtcTicks).Encode();
    }

    /// <inheritdoc/>
    public void EndBatch(EntryId last) => State.EndBatch();

    /// <inheritdoc/>
    public bool NeedsView(ReadOnlySpan<byte> query) => !JournalCall.IsFromMemory(query);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view)
    {
        ArgumentNullException.ThrowIfNull(view);
        var request = JournalCall.Decode(query.Span);
        var gaps = Counters.Read(view).Gaps;
        gaps.Check(request);
        return request.Kind switch
        {
            CallKind.Gaps => (gaps with { ErasedAt = Erasures.OffsetOf(view, request.Name) }).Encode(),
            CallKind.ListReminders => ReminderReads.List(request, view),
            CallKind.ReadClaimed => ReminderReads.Claimed(request, view),
            CallKind.ExportProjections => ImportCommands.ExportProjections(request, view),
            _ => Reads.Answer(request, view, gaps),
        };
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (JournalCall.Decode(query.Span).Kind == CallKind.Ping) return default;

        using var poll = BeginPoll(query, static () => { })
            ?? throw new InvalidDataException("the query needs a view of the state");
        return poll.Answer();
    }

    /// <inheritdoc/>
    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
    {
        var request = JournalCall.Decode(query.Span);
        if (request.Kind == CallKind.PollReminders) return _reminderPolls.Begin(request, wake);
        if (request.Kind == CallKind.PollSlices)
            return _polls.BeginSlices(request, wake, () => _state?.Projections);
        if (request.Kind != CallKind.Poll) return null;

        _state?.Counters.Gaps.Check(request);
        return _polls.Begin(request, wake);
    }
}
