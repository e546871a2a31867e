using RaftAkka.Cluster.Tests.Together;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>
/// The journal's machine with three more commands: a backup, a restore, and a jump of the time past all
/// expiries. The judge hears of each command when the first server applies it.
/// </summary>
internal sealed class JudgedJournal(Func<DiaryJudge> judge, PlantedBug bug) : IDiskStateMachine, ILocalJournal
{
    public const byte Backup = (byte)'b', Restore = (byte)'r', Jump = (byte)'j';

    private readonly JournalMachine _machine = new() { Feed = new ReplicaFeed() };
    private IStateWriter _state = null!;
    private Func<IStateView?>? _tryOpen;

    public ReplicaFeed Feed => _machine.Feed!;

    /// <summary>Whether a command has failed after the feed, but before the judge, heard of it.</summary>
    public bool IsAheadOfJudge { get; private set; }

    public long? LastOffset => ((IJournalEnd)_machine).LastOffset;

    public void OfferViews(Func<IStateView?> tryOpen) => Feed.Views.Offer(_tryOpen = tryOpen);

    public IStateView? TryOpenView() => _tryOpen?.Invoke();

    public IStorageEngine CreateEngine(string directory) => _machine.CreateEngine(directory);

    public void Open(IStateWriter state) => _machine.Open(_state = state);

    public void EndBatch(EntryId last) => _machine.EndBatch(last);

    public bool NeedsView(ReadOnlySpan<byte> query) => _machine.NeedsView(query);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        bug.InAnswer(query, _machine.Query(query, view));

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        bug.InAnswer(query, _machine.Query(query));

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        IsAheadOfJudge = true;
        var backup = new StateBackup(_machine, _state);
        var (count, kind) = (backup.Add('c', 1), command.Body.Span[0]);
        var skew = TimeSpan.FromDays(backup.Add('d', kind == Jump ? 2 : 0));
        if (kind == Backup) backup.Take();
        if (kind == Restore) backup.Restore(count);
        var result = command.Body.Length == 1 ? default : ApplyRequest(command, count, skew);

        // A simulated disk may fail up to here, and another server then is the first.
        _machine.EndBatch(default);
        IsAheadOfJudge = false;
        if (judge().Applied >= count) return result;

        if (kind == Backup) judge().OnBackup();
        if (kind == Restore) judge().OnRestore();
        if (kind == Jump) judge().OnJump();
        if (command.Body.Length > 1 && CommandCheck.Decode(command.Body) is var request)
            judge().OnCommand(request, ReplyCodec.Decode(request, result));
        judge().Check(count, _state);
        return result;
    }

    private ReadOnlyMemory<byte> ApplyRequest(CommittedCommand command, long count, TimeSpan skew)
    {
        var request = bug.InCommand(CommandCheck.Decode(command.Body), count, _state);
        return _machine.Apply(command with { Body = request.Encode(), Time = command.Time + skew });
    }
}
