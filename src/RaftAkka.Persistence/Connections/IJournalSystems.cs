using RaftAkka.Client;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The actor systems of a journal's client and server. They run beside the application's, which keeps its
/// serializers and its remoting.
/// </summary>
internal interface IJournalSystems
{
    RaftClient Client { get; }

    /// <summary>Why the server in this process has failed; null if it has not, or if there is none.</summary>
    Exception? Failure { get; }

    /// <summary>
    /// Ends when the open calls have their results, and the directory and the ports are free.
    /// </summary>
    Task StopAsync();
}
