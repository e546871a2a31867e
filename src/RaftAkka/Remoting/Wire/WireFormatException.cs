using System.Runtime.Serialization;

namespace RaftAkka.Wire;

/// <summary>
/// Received bytes do not have the format of their manifest, or a message cannot be encoded. Akka's remoting
/// logs the exception, drops the message and keeps the connection. The serializer throws no other exception.
/// </summary>
internal sealed class WireFormatException : SerializationException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="manifest">The message's manifest.</param>
    /// <param name="facts">The problem, without any content of the message.</param>
    public WireFormatException(string manifest, string facts)
        : base($"raft message '{manifest}': {facts}. The message was dropped.") => Manifest = manifest;

    /// <summary>
    /// Only the message. Remoting logs this for every invalid message, and a faulty sender sends many, so
    /// stack traces would bury the log.
    /// </summary>
    public override string ToString() => Message;

    /// <summary>The manifest of the message.</summary>
    public string Manifest { get; }
}
