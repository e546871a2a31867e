using Akka.Actor;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// A class of aggregates, with the names under which the journal has its messages and events.
/// </summary>
internal sealed record AggregateRoute(string Name, string Region, string IdPrefix)
{
    public static List<AggregateRoute> AllOf(ActorSystem system) =>
    [
        .. LocalRegions.Of(system).Select(region => region.Services.Type)
            .Select(type => new AggregateRoute(type.Name, type.Options.Region, type.Options.IdPrefix)),
    ];

    /// <summary>
    /// Describes a message's recipient. The link is null unless this instance has its aggregate class.
    /// </summary>
    public static (string Text, AggregateLink? Link) RecipientOf(
        IEnumerable<AggregateRoute> routes, StoredReminder message) => Describe(
        routes.FirstOrDefault(route => $"{route.Region}/" == message.Queue), message.Recipient,
        route => route.Region.Length + 1);

    /// <summary>As <c>RecipientOf</c>, for the message's sender.</summary>
    public static (string Text, AggregateLink? Link) SenderOf(
        IEnumerable<AggregateRoute> routes, StoredReminder message)
    {
        var sender = message.Sender ?? "";
        var owners = routes.Where(route => sender.StartsWith(route.IdPrefix, StringComparison.Ordinal));
        return Describe(owners.MaxBy(route => route.IdPrefix.Length), sender, route => route.IdPrefix.Length);
    }

    private static (string, AggregateLink?) Describe(
        AggregateRoute? route, string name, Func<AggregateRoute, int> startOfId) =>
        route is not null && name[startOfId(route)..] is var id
            ? ($"the {route.Name} \"{MessageText.Line(id)}\"", new(route.Name, id))
            : ($"\"{MessageText.Line(name)}\"", null);
}
