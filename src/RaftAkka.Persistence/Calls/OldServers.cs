using RaftAkka.Client;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// The only place that reads the text of a server's error. Released servers fail a query of a later format or
/// kind with no code, and only their words tell that from other failures.
/// </summary>
internal static class OldServers
{
    /// <summary>Whether a query has failed because the server that got it is too old for it.</summary>
    public static bool DoNotKnow(QueryFailedException failure) =>
        failure.Message.Contains("the request has format ", StringComparison.Ordinal)
        || failure.Message.Contains("the request has the unknown kind ", StringComparison.Ordinal);
}
