using RaftAkka.Cluster.Tests.Together;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// The journal's machine. The judge hears of each command when the first server applies it.
/// </summary>
internal sealed class BankJournal(Func<BankJudge> judge) : WrappedJournal
{
    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var count = new StateBackup(Machine, State).Add('c', 1);
        var result = Machine.Apply(command);

        // A simulated disk may fail up to here, and another server then is the first.
        Machine.EndBatch(default);
        if (judge().Applied >= count) return result;

        var request = CommandCheck.Decode(command.Body);
        judge().OnCommand(count, request, ReplyCodec.Decode(request, result), State);
        return result;
    }
}
