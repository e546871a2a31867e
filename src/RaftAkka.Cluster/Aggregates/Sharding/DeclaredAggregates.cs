using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Naming;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Describes the aggregates of a host to the catalog, without creating one.</summary>
internal sealed class DeclaredAggregates(IEnumerable<AggregateRegistration> added) : IDeclaredPart
{
    public string Key => "aggregates";

    public string JournalIn(ActorSystem system) => ReminderSettings.Read(system.Settings.Config).Journal;

    public ICatalogPart CreatePart(JournalClient journal, Payloads payloads) =>
        new AggregatesPart([.. added.Select(one => EntryOf(one, payloads))], new StoredUnderNames(journal));

    private static AggregateEntry EntryOf(AggregateRegistration added, Payloads payloads)
    {
        var state = added.Class.WithBases().First(type => type.Definition() == typeof(Aggregate<>))
            .GenericTypeArguments[0];
        return new AggregateEntry(
            payloads.System.Name, added.Class.ToString(),
            state.IsOfDotNet() ? null : payloads.TypedValues?.Names.Of(state)?.Name, added.Name,
            added.Options.IdPrefix, added.Options.Region);
    }
}
