namespace RaftAkka.Tool.Cli;

/// <summary>The exit statuses of the executable. Scripts depend on these numbers.</summary>
internal static class ExitCode
{
    /// <summary>Done.</summary>
    public const int Done = 0;

    /// <summary>
    /// A definite failure: the key is absent, the comparison failed, the cluster refused, the node failed.
    /// </summary>
    public const int Failed = 1;

    /// <summary>The command line or the configuration is wrong; nothing was attempted.</summary>
    public const int Usage = 2;

    /// <summary>The outcome is unknown, or no quorum answered within the timeout.</summary>
    public const int Unknown = 3;

    /// <summary>The client's certificate does not have the required role; nothing was changed.</summary>
    public const int NotPermitted = 4;

    /// <summary>The reader of the output has ended. Shells report this number for SIGPIPE.</summary>
    public const int BrokenPipe = 141;
}
