using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>Applies the <see cref="ToleranceRule"/> to what a leader knows of its followers.</summary>
internal sealed class FailureTolerance(ServerContext server, Members members, VoterReadiness readiness)
{
    /// <summary>How many servers may stop; null if a write may fail even now.</summary>
    public int? Failures => ToleranceRule.FailuresTolerated(
        members.Current, members.Committed ?? members.Current, server.Id, readiness.FitnessOf);

    /// <summary>
    /// The same as of the last heartbeat, with 0 for null; null before the first. Any thread may read it.
    /// </summary>
    public int? LastFailures { get; private set; }

    /// <summary>Whether another voter could lead, and send this server its state.</summary>
    public bool HasSuccessor => members.OtherVoters.Any(voter => readiness.FitnessOf(voter) == Fitness.Full);

    /// <summary>Call with each heartbeat.</summary>
    public void Beat() => LastFailures = Failures ?? 0;
}
