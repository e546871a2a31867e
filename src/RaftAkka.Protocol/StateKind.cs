namespace RaftAkka.Protocol;

/// <summary>Which state machine a state belongs to. Snapshot files store the numbers.</summary>
internal enum StateKind : byte
{
    /// <summary>The file does not tell, because a release before 0.5.0 has written it.</summary>
    Unknown = 0,

    /// <summary>A machine that an application has written. No tool has it.</summary>
    Application = 1,

    /// <summary>The key-value store.</summary>
    Store = 2,

    /// <summary>The journal for Akka.Persistence.</summary>
    Journal = 3,
}

/// <summary>A state machine that comes with RaftAkka, so that a tool can replay its backups.</summary>
internal interface IBuiltInMachine
{
    StateKind Kind { get; }
}
