namespace RaftAkka.Protocol;

/// <summary>Which state machine a state belongs to. Snapshot files store the number.</summary>
/// <param name="Number">Any built-in machine that is not named here declares a higher one itself.</param>
internal readonly record struct StateKind(byte Number)
{
    /// <summary>The file does not tell, because a release before 0.5.0 has written it.</summary>
    public static StateKind Unknown => default;

    /// <summary>A machine that an application has written. No tool has it.</summary>
    public static StateKind Application => new(1);

    /// <summary>A machine with an <see cref="IJournalEnd"/>.</summary>
    public static StateKind Journal => new(2);
}

/// <summary>A state machine that comes with RaftAkka, so that a tool can replay its backups.</summary>
internal interface IBuiltInMachine
{
    StateKind Kind { get; }
}
