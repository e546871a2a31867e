using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace RaftAkka.Wire;

/// <summary>
/// Replaces Akka's default JSON serializer, whose format lets the sender choose which .NET types the receiver
/// creates. Anyone who can reach the port could run code. Deserialization happens before any other check, so
/// the serializer itself must be replaced.
/// </summary>
internal sealed class RejectJson : Serializer
{
    /// <summary>Akka creates it like the original serializer, with that one's settings.</summary>
    public RejectJson(ExtendedActorSystem system, Config settings) : base(system) => _ = settings;

    /// <summary>The id of the original serializer.</summary>
    public override int Identifier => 1;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) =>
        throw new JsonRefusedException(
            $"{obj.GetType()} has no serializer and was not sent. Bind one in akka.actor.serialization-bindings, "
            + "or mark the message with INoSerializationVerificationNeeded if it never leaves this system.");

    public override object FromBinary(byte[] bytes, Type type) =>
        throw new JsonRefusedException(
            "Dropped a message in Akka's default JSON format, because this format lets its sender run "
            + "code here. Bind a serializer to the message's type at the sender.");
}

/// <summary>A message without its own serializer was sent or received.</summary>
internal sealed class JsonRefusedException(string message) : SerializationException(message)
{
    /// <summary>Only the message, because a stack trace for each would let a sender flood the log.</summary>
    public override string ToString() => Message;
}
