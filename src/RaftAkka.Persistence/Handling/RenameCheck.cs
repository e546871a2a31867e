using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Refuses what looks like a renamed projection: a new one with the same handler as one that the journal
/// still has and this release lacks. It would start at the first event, and repeat all effects.
/// </summary>
internal sealed class RenameCheck(DeclaredReader reader, JournalClient journal, ActorSystem system)
    : ICatalogPart
{
    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        if (reader.Handler?.ToString() is not { } handler) return new Comparison([], []);

        var release = JournalConnection.Of(system, reader.Journal).Release;
        var conflicts = new List<Conflict>();
        foreach (var lists in catalog.Under($"reader/{reader.Kind}/").GroupBy(one => one.Name.Split('/')[2]))
        {
            var (old, last) = (lists.Key, lists.Last().As<ReaderEntry>());
            if (last.Handler == handler && last.System == system.Name
                && !release.Has(ReaderEntry.KeyOf(reader.Kind, old))
                && await ExistsAsync(old, token).ConfigureAwait(false)
                && !await ExistsAsync(reader.Name, token).ConfigureAwait(false))
                conflicts.Add(Repeats(old));
        }

        return new Comparison(conflicts, []);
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
}
