using Akka.Actor;

namespace RaftAkka.Dispatch;

/// <summary>
/// A message that an actor sends to itself to handle everything in its mailbox in one step, such as one disk
/// write for many commands. The tick arrives after the messages that are in the mailbox now; scheduling it
/// again before it arrives has no effect.
/// </summary>
/// <param name="name">The step that the tick triggers, for traces.</param>
internal sealed class SelfTick(string name) : INoSerializationVerificationNeeded
{
    /// <summary>Whether the tick has been sent and has not arrived yet.</summary>
    public bool IsScheduled { get; private set; }

    /// <summary>Sends the tick, unless one is already scheduled.</summary>
    /// <param name="self">The only actor that uses this tick.</param>
    public void Schedule(IActorRef self)
    {
        if (IsScheduled) return;

        IsScheduled = true;
        self.Tell(this, self);
    }

    /// <summary>Call when the tick arrives, so that it can be scheduled again.</summary>
    public void Clear() => IsScheduled = false;

    public override string ToString() => name;
}
