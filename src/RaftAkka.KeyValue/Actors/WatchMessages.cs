using Akka.Actor;
using Akka.Event;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>
/// Starts a watch, which ends when its subscriber stops. The result is a <see cref="WatchStarted"/>. Then the
/// subscriber gets one <see cref="RevisionChanges"/> at a time, and replies with <see cref="WatchAck"/>.
/// </summary>
/// <param name="Query">The changes to send.</param>
/// <param name="Subscriber">The actor that gets them.</param>
public sealed record WatchKeys(WatchQuery Query, IActorRef Subscriber) : INoSerializationVerificationNeeded
{
    /// <summary>Watches all changes of a range, or of a single key, from now on.</summary>
    public WatchKeys(KeyRange keys, IActorRef subscriber)
        : this(new WatchQuery(keys), subscriber)
    {
    }
}

/// <summary>The result of a <see cref="WatchKeys"/>.</summary>
/// <param name="Watch">The sender of the changes. A <see cref="PoisonPill"/> to it ends the watch.</param>
/// <param name="From">The first revision whose changes the subscriber gets.</param>
public sealed record WatchStarted(IActorRef Watch, long From);

/// <summary>A subscriber's reply to <see cref="RevisionChanges"/>: it is ready for the next one.</summary>
public sealed record WatchAck : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    private WatchAck()
    {
    }

    /// <summary>The only instance.</summary>
    public static WatchAck Instance { get; } = new();
}

/// <summary>The last message of a watch to its subscriber.</summary>
/// <param name="Cause">
/// An exception of <see cref="KeyValueClient.WatchAsync"/>; null if the watch or its client actor stopped.
/// </param>
public sealed record WatchEnded(Exception? Cause)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression;
