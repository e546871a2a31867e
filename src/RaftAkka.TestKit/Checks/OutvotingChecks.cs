using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.TestKit.Checks;

/// <summary>One process is outvoted only with a reason, and then keeps its state to itself.</summary>
internal sealed class OutvotingChecks(Violations violations, ServerId server, Func<bool> hasReason)
{
    public bool IsOutvoted { get; private set; }

    public void OnTold(object message)
    {
        switch (message)
        {
            case MarkOutvoted { Index: { } index }:
                violations.Require(
                    hasReason(), "every server has the same state",
                    $"{server} is outvoted at index {index}, although no fault has changed a state");
                break;
            case SuspendMachine or RestoreSnapshot:
                IsOutvoted = message is SuspendMachine;
                break;
            case ApplyEntries or AnswerQueries or SendSnapshot or BackupSnapshot when IsOutvoted:
                violations.Report(
                    "an outvoted server keeps its state to itself",
                    $"{server} sends {message.GetType().Name}");
                break;
        }
    }
}
