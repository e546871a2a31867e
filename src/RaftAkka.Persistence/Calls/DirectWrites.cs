using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Handles <see cref="WriteMessages"/> in place of Akka's <c>AsyncWriteJournal</c>, with the same replies in
/// the same order. Akka's way costs each write a timer, several tasks, and a second actor.
/// </summary>
/// <param name="writer">Stores the events.</param>
/// <param name="adapt">Applies the journal's event adapters to an event.</param>
/// <param name="callTimeout">The circuit breaker's <c>call-timeout</c>.</param>
internal sealed class DirectWrites(
    EventWriter writer, Func<IPersistentRepresentation, IPersistentRepresentation> adapt,
    TimeSpan callTimeout)
{
    private readonly WriteReplies _replies = new(callTimeout);

    /// <summary>
    /// Returns null if the journal's circuit breaker can open. Akka keeps that breaker to itself, and counts
    /// the failures of writes, deletes and recoveries together, so it must then see the writes.
    /// </summary>
    /// <param name="plugin">The journal's section, with Akka's fallback.</param>
    /// <param name="writer">Stores the events.</param>
    /// <param name="adapt">Applies the journal's event adapters to an event.</param>
    public static DirectWrites? TryCreate(
        Config plugin, EventWriter writer,
        Func<IPersistentRepresentation, IPersistentRepresentation> adapt) =>
        plugin.GetInt("circuit-breaker.max-failures") == int.MaxValue
            ? new DirectWrites(writer, adapt, plugin.GetTimeSpan("circuit-breaker.call-timeout"))
            : null;

    /// <summary>Call it from the journal's actor.</summary>
    public void Receive(WriteMessages request, IActorRef journal)
    {
        var write = new OpenWrite(request, journal);
        _replies.Add(write, WriteAsync(request, write.Token));
    }

    private Task<IImmutableList<Exception?>?> WriteAsync(WriteMessages request, CancellationToken token)
    {
        try
        {
            var writes = new List<AtomicWrite>(1);
            foreach (var envelope in WriteParts.Of(request))
                if (envelope is AtomicWrite write) writes.Add(Adapt(write));
            return writer.WriteAsync(writes, ActorHistory.OfActor(request.PersistentActor), token);
        }
        catch (Exception e)
        {
            // In Akka, an adapter's exception fails the whole request too, and is no rejection.
            return Task.FromException<IImmutableList<Exception?>?>(e);
        }
    }

    // Most events have no adapter, and need no copy.
    private AtomicWrite Adapt(AtomicWrite write)
    {
        var events = (IImmutableList<IPersistentRepresentation>)write.Payload;
        IPersistentRepresentation[]? copy = null;
        for (var at = 0; at < events.Count; at++)
        {
            // Akka drops a timestamp that the sender has set, so the journal's clock stamps each event.
            var original = events[at];
            var adapted = adapt(original.Timestamp == 0 ? original : original.WithTimestamp(0));
            if (!ReferenceEquals(adapted, original)) (copy ??= [.. events])[at] = adapted;
        }

        return copy is null ? write : new AtomicWrite(ImmutableArray.Create(copy));
    }
}
