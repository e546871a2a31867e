using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// The id prefix of one aggregate class. The host registers one such service for each class.
/// </summary>
internal sealed record AggregatePrefix(Type Class, string IdPrefix);

/// <summary>The persistence ids that the options of a view or a projection select.</summary>
/// <param name="Prefixes">Its <c>IdPrefixes</c>.</param>
/// <param name="Aggregates">The aggregate classes passed to its <c>From</c> calls.</param>
internal sealed record IdChoice(IReadOnlyList<string> Prefixes, IReadOnlyList<Type> Aggregates)
{
    public IEnumerable<string> Mistakes()
    {
        if (Prefixes is null || Prefixes.Any(string.IsNullOrEmpty))
            yield return "An id prefix is null or empty. Expected a text, or no prefixes for all ids.";
    }

    public IEnumerable<string> MissingIn(ActorSystem system) =>
        from type in Aggregates.Except(AddedTo(system).Select(added => added.Class))
        select $"It reads From<{type.Display()}>, but the host has no such aggregate. Call "
            + $"AddAggregate<{type.Display()}>, or set IdPrefixes instead.";

    /// <returns>Null for all ids.</returns>
    public IdFilter? Resolve(ActorSystem system)
    {
        var added = AddedTo(system).ToLookup(one => Aggregates.Contains(one.Class), one => one.IdPrefix);
        var foreign = added[false].Where(other => added[true].Any(own => Begins(other, own)))
            .Where(other => !Prefixes.Any(named => Begins(other, named)));
        return Sorted(Prefixes.Concat(added[true])) is [_, ..] all ? new(all, Sorted(foreign)) : null;
    }

    private static bool Begins(string id, string prefix) => id.StartsWith(prefix, StringComparison.Ordinal);

    private static string[] Sorted(IEnumerable<string> all) =>
        [.. all.Distinct().Order(StringComparer.Ordinal)];

    private IEnumerable<AggregatePrefix> AddedTo(ActorSystem system) =>
        Aggregates is [] ? [] : HandlerScope.ServicesOf(system).GetServices<AggregatePrefix>();
}
