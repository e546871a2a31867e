using System.Text;
using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Refuses what looks like a renamed projection: a new projection with the same handler as one that is still
/// in the journal but not in this release. It would start at the first event, and repeat all effects.
/// </summary>
internal sealed class RenameCheck(DeclaredReader reader, JournalClient journal, ActorSystem system)
    : ICatalogPart
{
    private const string Prefix = "handler/";

    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        // Skip an invalid name, which the projection reports itself when it starts.
        if (reader.Handler is not { } handler
            || !ProjectionRecord.IsName(Encoding.UTF8.GetBytes(reader.Name ?? "")))
            return new Comparison([], []);

        var release = JournalConnection.Of(system, reader.Journal).Release;
        var (own, conflicts) = (new HandlerEntry(system.Name, handler), new List<Conflict>());
        var twins = catalog.Under(Prefix).Where(one => one.As<HandlerEntry>() == own)
            .Select(one => one.Name[Prefix.Length..]).ToList();
        foreach (var old in twins)
            if (!release.Has(ReaderEntry.KeyOf(reader.Kind, old))
                && await ExistsAsync(old, token).ConfigureAwait(false)
                && !await ExistsAsync(reader.Name!, token).ConfigureAwait(false))
                conflicts.Add(Repeats(old));

        return new Comparison(
            conflicts,
            twins.Contains(reader.Name!) ? [] : [CatalogValues.EntryOf(Prefix + reader.Name, own)]);
    }

    private async Task<bool> ExistsAsync(string name, CancellationToken token) =>
        await journal.QueryAsync(new ReadProgress(ProjectionClient.KeyOf(name)), token).ConfigureAwait(false)
            is not null;

    private Conflict Repeats(string old) => new(
        $"{reader.Key} repeats {old}",
        $"The new {reader.Key} has the handler {reader.Handler} of the projection '{old}', so it would "
        + $"handle all events again, and repeat their effects. Keep the name '{old}': its tag and its event "
        + "types may change. To begin anew and repeat all effects, stop the old one everywhere, and run "
        + $"'raftakka-journal projections remove {old}'.");

    /// <summary>The value of the entry <c>handler/NAME</c>, which is a stored format.</summary>
    /// <param name="System">The name of the actor system.</param>
    /// <param name="Handler">The class or the function with which the projection has last started.</param>
    private sealed record HandlerEntry(string System, string Handler);
}
