using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;

namespace RaftAkka.Persistence.Handling;

/// <summary>What the catalog needs to know of a view or a projection.</summary>
/// <param name="Kind">"view" or "projection".</param>
/// <param name="Name">Its name.</param>
/// <param name="Journal">The path of its journal's section.</param>
/// <param name="EventTypes">The types that it has listed; empty if it handles all events.</param>
internal sealed record DeclaredReader(
    string Kind, string Name, string Journal, IReadOnlyList<Type> EventTypes) : IDeclaredPart
{
    public string Key => ReaderEntry.KeyOf(Kind, Name);

    /// <summary>The ids that a projection reads. For a view, the servers do the filtering.</summary>
    public IdChoice? Ids { get; init; }

    /// <summary>Names the class or the function that handles a projection's events.</summary>
    public string? Handler { get; init; }

    /// <summary>
    /// The tag that some event must have; null if the reader has no tag, or allows an unused one.
    /// </summary>
    public string? RequiredTag { get; init; }

    public string JournalIn(ActorSystem system) => Journal;

    public ICatalogPart CreatePart(JournalClient journal, Payloads payloads) => new Parts(
        new ReaderPart(this, journal, payloads), new RenameCheck(this, journal, payloads.System),
        new TagCheck(this, journal, payloads.System));

    private sealed class Parts(params ICatalogPart[] all) : ICatalogPart
    {
        public Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token) =>
            ReleaseComparison.CompareAsync(all, catalog, token);
    }
}
