using Akka.Actor;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Reminders;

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

    /// <summary>Null if the recipient is no aggregate of this instance.</summary>
    public static AggregateLink? LinkToRecipient(
        IEnumerable<AggregateRoute> routes, StoredReminder message) =>
        routes.FirstOrDefault(route => $"{route.Region}/" == message.Queue) is { } found
            ? new(found.Name, message.Recipient[message.Queue.Length..])
            : null;
}
