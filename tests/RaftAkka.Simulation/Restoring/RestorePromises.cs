namespace RaftAkka.Simulation.Restoring;

/// <summary>What the workload <c>restores</c> checks, besides that no site has two clusters.</summary>
internal static class RestorePromises
{
    public const string Serves = "a cluster with sound backups comes back";
    public const string KeepsWrites = "a restore has every write from before its moment";
    public const string StaysUndone = "a write that a restore has left out never comes back";
    public const string OnlyWhatWasMeant = "no cluster starts with the data of another, unless it is told to";
    public const string NamesTheCure = "a refusal says what to do";
    public const string WarnsOfNoBackup = "a cluster that its target does not know says so in its status";
    public const string TargetIsUntouched = "a second cluster changes nothing in the target";
}
