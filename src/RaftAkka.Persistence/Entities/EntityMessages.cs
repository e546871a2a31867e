using Akka.Serialization;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// What <c>AskEntityAsync</c> and a <c>PersistentEntity</c> exchange. It belongs to this package, because a
/// node must read a command before it has started any entity.
/// </summary>
internal abstract record EntityMessage;

/// <summary>
/// A command with its id. A plain actor has no handler for this, and release 0.5.0 cannot deserialize it. So
/// neither runs the command without its id.
/// </summary>
internal sealed record CommandWithId(string Id, object Command) : EntityMessage
{
    /// <summary>The command's bytes, if its caller has made them already. They are only a cache.</summary>
    public SerializedCommand? Serialized { get; init; }

    public bool Equals(CommandWithId? other) => Id == other?.Id && Command.Equals(other.Command);

    public override int GetHashCode() => HashCode.Combine(Id, Command);
}

/// <summary>What the check of a command has made of it.</summary>
internal sealed record SerializedCommand(Serializer Serializer, byte[] Bytes);

/// <summary>Asks for the answer to a command of which the caller has heard that it is stored.</summary>
internal sealed record RepeatedCommand(object Command) : EntityMessage;

/// <summary>
/// An answer that the caller deserializes. Akka.Remote would drop one that it cannot read, and the caller
/// would wait in vain.
/// </summary>
internal sealed record SerializedAnswer(int SerializerId, string Manifest, byte[] Bytes) : EntityMessage;

/// <summary>
/// The answer of the attempt that has stored the command's id, so no other attempt can overrule it. Release
/// 0.6.0 cannot read this, so only a caller that asks for it gets it.
/// </summary>
/// <param name="Answer">Between nodes, a <see cref="SerializedAnswer"/>.</param>
internal sealed record AnswerAfterWrite(object Answer) : EntityMessage;

/// <summary>The entity has not run the command, because the way between nodes has changed it.</summary>
internal sealed record CommandArrivedChanged : EntityMessage;

/// <summary>
/// An earlier run of the command has stored its id. The entity may have thrown, stopped or changed its state
/// in the present run, so the caller asks for the answer with a <see cref="RepeatedCommand"/>.
/// </summary>
internal sealed record CommandIsStored : EntityMessage;
