namespace RaftAkka.TestKit.Faults;

/// <summary>What may go wrong in a run.</summary>
[Flags]
internal enum FaultKinds
{
    None = 0,

    /// <summary>Messages are lost, late, repeated and reordered; links are cut.</summary>
    Network = 1,

    /// <summary>Disks are slow, full and faulty.</summary>
    Disk = 2,

    /// <summary>Processes are killed and paused, machines lose their power, clocks run fast and slow.</summary>
    Crash = 4,

    /// <summary>Servers restart with an empty disk, and are refused from then on.</summary>
    Wipe = 8,

    /// <summary>Not a fault: servers join, leave, move and change their roles meanwhile.</summary>
    Members = 16,

    /// <summary>A host that is not a member sends forged messages.</summary>
    Stranger = 32,

    /// <summary>Time passes between two clock reads in one event.</summary>
    Clock = 64,

    /// <summary>Disks hang for longer than elections take, and one is still hung or full when everything else is well.</summary>
    Hang = 128,

    /// <summary>Servers come back with their disk as it was some time ago.</summary>
    Rollback = 256,

    /// <summary>Queries throw and stall in the state machine.</summary>
    Query = 512,

    /// <summary>The cluster is recreated under its old name, while its clients keep running.</summary>
    Anew = 1024,

    /// <summary>A member also sends invalid messages.</summary>
    Buggy = 2048,

    /// <summary>A client uses as many resources as it can, and attacks other sessions.</summary>
    Greedy = 4096,

    /// <summary>Second processes run with a server's identity, on copies of its disk.</summary>
    Twin = 8192,

    /// <summary>The state of one server changes by itself, and an operator repairs it.</summary>
    Diverge = 16384,

    /// <summary>Links are narrow and long, and every sync is slow, for as long as the faults last.</summary>
    Slow = 32768,

    /// <summary>The last records of a log read as zeros, after an orderly stop or a crash.</summary>
    Tail = 65536,

    /// <summary>Every kind, which is the default.</summary>
    All = Network | Disk | Crash | Wipe | Members | Stranger | Clock | Rollback | Query | Anew | Buggy | Hang | Greedy | Twin
        | Diverge | Slow | Tail,
}
