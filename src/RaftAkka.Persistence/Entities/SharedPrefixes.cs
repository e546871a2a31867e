using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Notices actors and projections that use a persistence id under the prefix of an aggregate. That works as
/// long as no aggregate has the very same id, so it gets one warning for each writer and prefix. Thread-safe.
/// </summary>
/// <param name="system">The node.</param>
/// <param name="aggregates">The classes of aggregates that it runs on one journal.</param>
internal sealed class SharedPrefixes(ActorSystem system, ConcurrentBag<AggregateNaming> aggregates)
{
    // A region whose persistence ids have a variable part before the entity's id has many prefixes.
    private const int PrefixesMax = 1000;

    private readonly ShardingPaths _paths = new(system.Settings);
    private readonly ConcurrentDictionary<(string Writer, string Prefix), bool> _reported = new();
    private readonly ConcurrentDictionary<(string Region, string Prefix), bool> _regionPrefixes = new();

    public void OnRecovery(string id, IActorRef? actor)
    {
        if (actor is null || FindPrefix(id) is not { } prefix) return;

        if (_paths.EntityOf(actor.Path) is not { } entity)
        {
            Warn($"An actor of the class {ActorTree.PropsOf(actor)?.Type.Name}", id, prefix);
            return;
        }

        if (id.EndsWith(entity.EntityId, StringComparison.Ordinal) && _regionPrefixes.Count < PrefixesMax)
            _regionPrefixes.TryAdd((entity.ShardType, id[..^entity.EntityId.Length]), true);
        Warn($"An entity of the region '{MessageText.Line(entity.ShardType)}'", id, prefix);
    }

    public void OnEmit(string projection, string id)
    {
        if (FindPrefix(id) is { } prefix) Warn($"The projection '{projection}'", id, prefix);
    }

    /// <summary>The entities that would have an id, if they are named like earlier ones.</summary>
    public IEnumerable<EntityRecipient> CandidatesFor(string id) =>
        from seen in _regionPrefixes.Keys
        where id.Length > seen.Prefix.Length && id.StartsWith(seen.Prefix, StringComparison.Ordinal)
        select new EntityRecipient(seen.Region, id[seen.Prefix.Length..]);

    private string? FindPrefix(string id) =>
        aggregates.IsEmpty ? null : aggregates.FirstOrDefault(one => one.OwnerOf(id) is not null)?.IdPrefix;

    private void Warn(string writer, string id, string prefix)
    {
        if (!_reported.TryAdd((writer, prefix), true)) return;

        Logging.GetLogger(system, typeof(SharedPrefixes)).Warning(
            LogId.PrefixShared,
            "{0} uses the persistence id \"{1}\", but the prefix '{2}' belongs to a class of aggregates. The "
            + "aggregate \"{3}\" would apply those events, and its erase could delete them. Give one of the "
            + "two another prefix, or send the aggregate a message. This warning is not repeated.",
            writer, MessageText.Line(id), MessageText.Line(prefix), MessageText.Line(id[prefix.Length..]));
    }
}
