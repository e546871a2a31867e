using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;

namespace RaftAkka.Persistence.Handling;

/// <summary>What the catalog needs to know of a view or a projection.</summary>
/// <param name="Kind">"view" or "projection".</param>
/// <param name="Name">Its name.</param>
/// <param name="Journal">The path of its journal's section.</param>
/// <param name="EventTypes">The types that it has named; none if it takes all events.</param>
internal sealed record DeclaredReader(
    string Kind, string Name, string Journal, IReadOnlyList<Type> EventTypes) : IDeclaredPart
{
    public string Key => $"{Kind} '{Name}'";

    public string JournalIn(ActorSystem system) => Journal;

    public ICatalogPart CreatePart(JournalClient journal, Payloads payloads) =>
        new ReaderPart(this, journal, payloads);
}
