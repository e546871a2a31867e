namespace RaftAkka.Persistence.Calls;

/// <summary>The journal does not list the messages of an id for this client.</summary>
/// <param name="reason">The message: a clause that can follow "because".</param>
/// <param name="cause">The server's refusal.</param>
internal sealed class MessagesUnlistedException(string reason, Exception cause) : Exception(reason, cause);
