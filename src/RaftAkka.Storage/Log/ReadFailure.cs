namespace RaftAkka.Log;

/// <summary>What a failed read proves about a file.</summary>
internal enum ReadFailureKind
{
    /// <summary>Nothing: the disk has failed, or the file is foreign or of a newer format.</summary>
    Unreadable,

    /// <summary>The file is not at its path.</summary>
    Missing,

    /// <summary>The file is not what was written.</summary>
    Damaged,
}

/// <summary>A failed read that the running server survives.</summary>
/// <param name="Kind">What it proves.</param>
/// <param name="Facts">What was found, for the operator: without consequences, advice or a full stop.</param>
internal sealed record ReadFailure(ReadFailureKind Kind, string Facts)
{
    public static ReadFailure Of(Exception cause) => cause switch
    {
        UnusableLogException unusable => new(
            unusable.IsDamage ? ReadFailureKind.Damaged : ReadFailureKind.Unreadable,
            unusable.Facts.TrimEnd('.')),

        // The outer error adds that the node stops.
        DiskException { InnerException: DiskException inner } => Of(inner),
        DiskException { Failure: DiskFailure.NotFound } => new(ReadFailureKind.Missing, cause.Message),
        _ => new(ReadFailureKind.Unreadable, cause.Message.TrimEnd('.')),
    };
}
