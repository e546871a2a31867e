using System.Text;
using Akka.Actor;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Refuses a new tag of a view or a projection if no event has it, and no adapter could add it. A reader that
/// has run with its tag is never refused, even if all those events are erased.
/// </summary>
internal sealed class TagCheck(DeclaredReader reader, JournalClient journal, ActorSystem system)
    : ICatalogPart
{
    public async Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token)
    {
        var name = Encoding.UTF8.GetBytes(reader.Name ?? "");
        var tag = Encoding.UTF8.GetBytes(reader.RequiredTag ?? "");

        // Skip an invalid name or tag, which the reader reports itself when it starts.
        if (tag.Length is 0 or > JournalLimits.TagBytesMax || !ProjectionRecord.IsName(name)
            || UnusedAdapters.HasBound(system, reader.Journal)
            || await HasRunAsync(name, tag, token).ConfigureAwait(false)
            || await IsStoredAsync(tag, token).ConfigureAwait(false))
            return new Comparison([], []);

        var text = $"The {reader.Key} has the Tag '{MessageText.Line(reader.RequiredTag!)}', but no stored "
            + "event has that tag, and the journal has no event adapter, so it would get no events. "
            + "Aggregates store no tags: select their events with From<TAggregate>() instead. If your code "
            + "stores Tagged events itself, set AllowsUnusedTag.";
        return new Comparison([new Conflict($"{reader.Key} has the tag {reader.RequiredTag}", text)], []);
    }

    private async Task<bool> HasRunAsync(byte[] name, byte[] tag, CancellationToken token) =>
        reader.Kind == EventConsumer.Projection
            ? await journal.QueryAsync(new ReadProgress(name), token).ConfigureAwait(false) is { } progress
                && progress.Record.Tag.SequenceEqual(tag)
            : (await journal.ListViewsAsync(token).ConfigureAwait(false)).Holds
                .Exists(one => one.Name.SequenceEqual(name) && one.Selection.Tag.SequenceEqual(tag));

    private async Task<bool> IsStoredAsync(byte[] tag, CancellationToken token) =>
        (await journal.ReadAsync(Source.Tag, tag, after: 0, long.MaxValue, token).ConfigureAwait(false))
            .ReadItems().Any();
}
