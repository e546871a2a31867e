using RaftAkka.Server.Roles;

namespace RaftAkka.Server.Handlers;

/// <summary>Takes the messages of one part of a server, whichever role the server has.</summary>
internal interface IMessageHandler
{
    /// <param name="message">A message that the role does not handle itself.</param>
    /// <param name="role">The server's current role.</param>
    /// <returns>False if the message belongs to another part.</returns>
    bool TryHandle(object message, Role role);
}
