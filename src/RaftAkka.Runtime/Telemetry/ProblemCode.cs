namespace RaftAkka.Telemetry;

/// <summary>The kind of a <see cref="Problem"/>. Other packages declare further ones.</summary>
internal readonly record struct ProblemCode(string Name)
{
    public static readonly ProblemCode Disk = new("disk");
    public static readonly ProblemCode DiskSpace = new("disk-space");
    public static readonly ProblemCode Backlog = new("backlog");
    public static readonly ProblemCode Memory = new("memory");
    public static readonly ProblemCode Machine = new("state-machine");
    public static readonly ProblemCode MachineKind = new("state-machine-kind");
    public static readonly ProblemCode Snapshot = new("snapshot");
    public static readonly ProblemCode Damage = new("damage");
    public static readonly ProblemCode Divergence = new("divergence");
    public static readonly ProblemCode Healing = new("healing");
    public static readonly ProblemCode Membership = new("membership");
    public static readonly ProblemCode Commit = new("commit");
    public static readonly ProblemCode Bootstrap = new("bootstrap");
    public static readonly ProblemCode DoubtfulLog = new("doubtful-log");
    public static readonly ProblemCode ElectionWaits = new("election-waits");
    public static readonly ProblemCode Follower = new("follower");
    public static readonly ProblemCode FailuresLeft = new("failures-left");
    public static readonly ProblemCode Backup = new("backup");
    public static readonly ProblemCode Certificate = new("certificate");
    public static readonly ProblemCode Endpoint = new("endpoint");

    public Problem Notice(string text) => new(this, ProblemSeverity.Notice, text);

    public Problem Degraded(string text) => new(this, ProblemSeverity.Degraded, text);

    public Problem NotReady(string text) => new(this, ProblemSeverity.NotReady, text);
}
