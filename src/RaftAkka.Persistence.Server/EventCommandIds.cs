using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Queries;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>Adds to a feed's events their command ids, which the journal stores separately.</summary>
internal sealed class EventCommandIds(JournalClient journal, Feed feed, ToolConsole console)
{
    private static readonly Page NoneEver =
        new(Reached: 0, Head: 0, LastOffset: long.MaxValue, DeletedTo: 0, Items: default);

    public async IAsyncEnumerable<RawEvent> AddToAsync(
        IAsyncEnumerable<RawEvent> events, [EnumeratorCancellation] CancellationToken stop)
    {
        // Caches the command ids of the offsets between from and to.
        var (ids, from, to) = (new Dictionary<long, ReadOnlyMemory<byte>>(), 0L, 0L);
        await foreach (var stored in events)
        {
            if (stored.Offset < from || stored.Offset > to)
            {
                var page = await feed.AskAsync(() => ReadAsync(stored.Offset - 1, stop));
                ids = page.ReadItems().ToDictionary();
                (from, to) = (stored.Offset, ids.Count > 0 ? page.Reached : page.LastOffset);
            }

            yield return ids.TryGetValue(stored.Offset, out var id)
                ? stored with { CommandId = Encoding.UTF8.GetString(id.Span) }
                : stored;
        }
    }

    private async Task<Page> ReadAsync(long after, CancellationToken stop)
    {
        try
        {
            return await journal.QueryAsync(new ExportCommandIds(after), stop);
        }
        catch (NotPermittedException)
        {
            console.Warn([
                "The events are shown without their commands' keys, because this certificate may read only "
                + "some persistence ids. To see the keys, use one that may read all.",
            ]);
            return NoneEver;
        }
    }
}
