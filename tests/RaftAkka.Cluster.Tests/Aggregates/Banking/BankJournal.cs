using RaftAkka.Cluster.Tests.Together;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// The journal's machine. The judge hears of each command when the first server applies it.
/// </summary>
internal sealed class BankJournal(Func<BankJudge> judge) : IDiskStateMachine, ILongPolling
{
    private readonly JournalMachine _machine = new();
    private IStateWriter _state = null!;

    public IStorageEngine CreateEngine(string directory) => _machine.CreateEngine(directory);

    public void Open(IStateWriter state) => _machine.Open(_state = state);

    public void EndBatch(EntryId last) => _machine.EndBatch(last);

    public bool NeedsView(ReadOnlySpan<byte> query) => _machine.NeedsView(query);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        _machine.Query(query, view);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _machine.Query(query);

    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => _machine.BeginPoll(query, wake);

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var count = new StateBackup(_machine, _state).Add('c', 1);
        var result = _machine.Apply(command);

        // A simulated disk may fail up to here, and another server then is the first.
        _machine.EndBatch(default);
        if (judge().Applied >= count) return result;

        var request = CommandCheck.Decode(command.Body);
        judge().OnCommand(count, request, ReplyCodec.Decode(request, result), _state);
        return result;
    }
}
