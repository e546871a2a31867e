namespace RaftAkka.Settings;

/// <summary>What makes a cluster of empty servers. The way of hosting chooses it.</summary>
internal enum FounderKind
{
    /// <summary>An operator, with a list of members in the settings, or with <c>init</c>.</summary>
    Operator,

    /// <summary>The application, which runs <c>init</c> in an operator's place.</summary>
    Application,

    /// <summary>Only a restore: the application forbids an empty cluster.</summary>
    RestoreOnly,
}
