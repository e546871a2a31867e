namespace RaftAkka.Protocol;

/// <summary>Which state machine a state belongs to. Snapshot files store the number.</summary>
/// <param name="Number">Its number in files and messages.</param>
internal readonly record struct StateKind(byte Number)
{
    /// <summary>The file or message has no kind, as in earlier releases.</summary>
    public static StateKind Unknown => default;

    /// <summary>An application's own state machine, which RaftAkka's tools cannot run.</summary>
    public static StateKind Application => new(1);

    /// <summary>A machine with an <see cref="IJournalEnd"/>.</summary>
    public static StateKind Journal => new(2);

    /// <summary>The machine of <c>raftakka node</c>.</summary>
    public static StateKind Store => new(3);

    public bool IsKnown => this != Unknown;

    /// <summary>Whether both kinds are known, and are not the same.</summary>
    public bool DiffersFrom(StateKind other) => IsKnown && other.IsKnown && this != other;

    /// <summary>
    /// Whether a cluster of this kind refuses a state machine. An application's machine may wrap a
    /// <see cref="Store"/> machine, or a <see cref="Journal"/> machine if its state is on disk, so those
    /// mismatches are allowed.
    /// </summary>
    public bool Refuses(StateKind machine, bool isOnDisk)
    {
        var mayWrap = machine == Application && (this == Store || (this == Journal && isOnDisk));
        return DiffersFrom(machine) && !mayWrap;
    }

    /// <summary>The name in messages, and in the names of stored files.</summary>
    public override string ToString() => Number switch
    {
        1 => "application",
        2 => "journal",
        3 => "store",
        _ => $"unknown-{Number}",
    };
}

/// <summary>What a server tells its peers about state machines.</summary>
/// <param name="Own">The kind that the server runs.</param>
/// <param name="Recorded">The kind that its cluster has recorded, as far as the server knows.</param>
internal readonly record struct KindReport(StateKind Own, StateKind Recorded);

/// <summary>A state machine that comes with RaftAkka, so that a tool can replay its backups.</summary>
internal interface IBuiltInMachine
{
    StateKind Kind { get; }

    /// <summary>Whether it has skipped a committed command that it cannot decode. Thread-safe.</summary>
    bool HasSkippedCommand => false;
}
