namespace RaftAkka.Settings;

/// <summary>Who may bootstrap a cluster from empty servers. It depends on how the server is hosted.</summary>
internal enum FounderKind
{
    /// <summary>The servers if they have a <see cref="FoundingPermit"/>, and otherwise an operator.</summary>
    Servers,

    /// <summary>The application, which runs <c>init</c> if it has that permit.</summary>
    Application,

    /// <summary>Only an operator's <c>init</c>, because <c>auto-initialize</c> is off.</summary>
    Operator,

    /// <summary>Only a restore: the application forbids an empty cluster.</summary>
    RestoreOnly,
}
