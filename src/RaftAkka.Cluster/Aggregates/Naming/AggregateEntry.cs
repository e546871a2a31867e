using RaftAkka.Persistence.Catalog;

namespace RaftAkka.Cluster.Aggregates.Naming;

/// <summary>The value of the catalog's entry <c>aggregate/NAME/HASH</c>, which is a stored format.</summary>
/// <param name="System">The name of the actor system.</param>
/// <param name="Class">The full name of the aggregate's class.</param>
/// <param name="State">
/// The stored name of its state; null for a built-in .NET type, which many aggregates can share.
/// </param>
/// <param name="Name">The name under which the class is registered.</param>
/// <param name="IdPrefix">The prefix of its persistence ids.</param>
/// <param name="Region">Names the queue of its messages and reminders.</param>
internal sealed record AggregateEntry(
    string System, string Class, string? State, string Name, string IdPrefix, string Region)
{
    private const string Prefix = "aggregate/";

    /// <summary>
    /// The entries of all aggregates that have ever run. The latest release's entries come last.
    /// </summary>
    public static List<AggregateEntry> AllIn(CatalogContent catalog) =>
        [.. catalog.Under(Prefix).Select(entry => entry.As<AggregateEntry>())];

    public CatalogEntry ToEntry() =>
        CatalogValues.EntryOf($"{Prefix}{Name}/{CatalogValues.HashOf(this)}", this);
}
