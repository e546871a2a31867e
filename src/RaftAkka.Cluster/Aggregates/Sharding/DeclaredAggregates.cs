using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Naming;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Describes a host's aggregates to the catalog, without instantiating them.</summary>
internal sealed class DeclaredAggregates(IEnumerable<AggregateRegistration> added) : IDeclaredPart
{
    public string Key => "aggregates";

    public string JournalIn(ActorSystem system) => ReminderSettings.Read(system.Settings.Config).Journal;

    public ICatalogPart CreatePart(JournalClient journal, Payloads payloads)
    {
        return new AggregatesPart(
            [.. added.Select(one => EntryOf(one, payloads))], new StoredUnderNames(journal), Applies);

        // Ignore event classes that this release lacks, because an upcaster may convert them.
        bool Applies(AggregateEntry entry, HashSet<StoredType> stored)
        {
            var aggregate = added.First(one => one.Name == entry.Name).Class;
            var known = stored.Select(one => one.FindClass(payloads)).OfType<Type>().ToList();
            return known is not []
                && known.TrueForAll(type => AppliedEvents.Includes(aggregate, StateOf(aggregate), type));
        }
    }

    private static Type StateOf(Type aggregate) =>
        aggregate.WithBases().First(type => type.Definition() == typeof(Aggregate<>)).GenericTypeArguments[0];

    private static AggregateEntry EntryOf(AggregateRegistration added, Payloads payloads)
    {
        var state = StateOf(added.Class);
        return new AggregateEntry(
            payloads.System.Name, added.Class.ToString(),
            state.IsOfDotNet() ? null : payloads.TypedValues?.Names.Of(state)?.Name, added.Name,
            added.Options.IdPrefix, added.Options.Region);
    }
}
