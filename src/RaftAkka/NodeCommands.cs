using Akka.Actor;
using RaftAkka.Settings;

namespace RaftAkka;

/// <summary>Stops the actors of a node and closes its files. The node's own actor stays.</summary>
/// <param name="Done">Ends when they have stopped.</param>
internal sealed record PauseNode(TaskCompletionSource Done) : INoSerializationVerificationNeeded;

/// <summary>Starts the actors of a paused node again, as a new process would.</summary>
internal sealed record ResumeNode(RaftNodeSettings Settings, RaftNodeParts Parts)
    : INoSerializationVerificationNeeded;
