using System.Runtime.Serialization;

namespace RaftAkka.Cluster.Entities;

/// <summary>What became of a command that has no answer, and whether another try can help.</summary>
public enum EntityFailure
{
    /// <summary>The command or its write was not accepted, and it has stored nothing.</summary>
    Rejected,

    /// <summary>
    /// The entity's code has thrown, or its data or its answer is unusable. The command may have stored
    /// events; the message says what is known.
    /// </summary>
    Faulted,

    /// <summary>The command has stored nothing, and may succeed later. It is safe to repeat.</summary>
    Unavailable,

    /// <summary>
    /// The command may have taken effect, or may still do so. Repeat it only with the same
    /// <see cref="EntityCommandId"/>, or if the entity ignores a repetition.
    /// </summary>
    OutcomeUnknown,

    /// <summary>
    /// The entity has refused the command for a business reason, and has stored nothing. The message is
    /// exactly that reason.
    /// </summary>
    Refused,
}

/// <summary>
/// A command of an <see cref="PersistentEntity{TState}"/> has failed. The entity sends this in a
/// <see cref="Akka.Actor.Status.Failure"/>, so <c>Ask</c> throws it, also on another node.
/// </summary>
public sealed class EntityException : Exception
{
    private const string ForAkkaRemote = "Only Akka.Remote calls this, to send the exception.";
    private const string ReasonLength = "ReasonLength";

    private readonly int _reasonLength = int.MaxValue;

    /// <param name="failure">What became of the command.</param>
    /// <param name="reason">What has happened.</param>
    /// <param name="outcome">What this attempt has stored, in words.</param>
    internal EntityException(EntityFailure failure, string reason, string? outcome = null)
        : base(outcome is null ? reason : $"{reason} {outcome}")
    {
        Failure = failure;
        _reasonLength = reason.Length;
    }

    [Obsolete(ForAkkaRemote)]
    private EntityException(SerializationInfo info, StreamingContext context) : base(info, context)
    {
        Failure = (EntityFailure)info.GetInt32(nameof(Failure));

        // Release 0.5.0 does not send this.
        foreach (var entry in info)
            if (entry.Name == ReasonLength) _reasonLength = info.GetInt32(ReasonLength);
    }

    /// <summary>What became of the command.</summary>
    public EntityFailure Failure { get; }

    /// <summary>The message without its claim about events, which holds only for one attempt.</summary>
    internal string Reason => Message[..Math.Min(_reasonLength, Message.Length)];

    /// <inheritdoc/>
    [Obsolete(ForAkkaRemote)]
    public override void GetObjectData(SerializationInfo info, StreamingContext context)
    {
        base.GetObjectData(info, context);
        info.AddValue(nameof(Failure), (int)Failure);
        info.AddValue(ReasonLength, _reasonLength);
    }
}
