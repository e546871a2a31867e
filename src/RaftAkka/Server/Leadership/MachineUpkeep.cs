namespace RaftAkka.Server.Leadership;

/// <summary>What a leader regularly does for the state machines of its cluster, beside replication.</summary>
internal sealed record MachineUpkeep(
    SessionExpiry Sessions, MemoryLimit Memory, FeatureGate Features, DiskGate Disks,
    ProposalAdmission Admission)
{
    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        Sessions.Beat();
        Features.Beat();
        Memory.Beat();
        Disks.Beat();
        Admission.Beat();
    }
}
