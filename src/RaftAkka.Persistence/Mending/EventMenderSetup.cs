using Akka.Actor.Setup;

namespace RaftAkka.Persistence.Mending;

/// <summary>
/// Gives an actor system its event mender. With Akka.Hosting, call <c>WithEventMender</c> instead.
/// </summary>
/// <param name="mend">
/// Gets each event that its serializer cannot read, whenever an actor, a query, a projection or a view of any
/// journal reads it. It returns the event to use instead, which then passes the event adapters, or null for
/// none. The stored bytes do not change, so it must give the same answer each time, on any thread.
/// </param>
public sealed class EventMenderSetup(Func<UnreadableEvent, object?> mend) : Setup
{
    internal Func<UnreadableEvent, object?> Mend { get; } =
        mend ?? throw new ArgumentNullException(nameof(mend));
}
