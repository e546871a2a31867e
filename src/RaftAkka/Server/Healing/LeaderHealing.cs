namespace RaftAkka.Server.Healing;

/// <summary>The leader's side of healing.</summary>
internal sealed record LeaderHealing(
    Autopilot Autopilot, RollbackDetection Rollbacks, ReplicaComparisons Comparisons,
    VerifyRequests Verifications)
{
    /// <summary>Call with each heartbeat.</summary>
    public void CompareStates()
    {
        Comparisons.Beat();
        Verifications.Beat();
    }
}
