namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Some servers, views or pending messages may still have deleted data. The message names them, and says what
/// to do. It is safe to repeat the purge.
/// </summary>
public sealed class PurgeFailedException(string message) : Exception(message)
{
    /// <summary>Whether a server or a view did not answer.</summary>
    internal bool LacksAnswer { get; init; }
}
