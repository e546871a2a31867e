using System.Diagnostics;
using System.Text;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>
/// Fills a journal of one server with small, tagged events. It writes without actors, and the other servers
/// join later, so that this takes minutes.
/// </summary>
internal static class JournalFill
{
    public const int EventsOfId = 16;

    private const int WritesInFlight = 500;
    private const int Tags = 10;

    public static int IdsOf(int megabytes) => (int)(megabytes * 1_000_000L / EventsOfId / Write.DefaultBytes);

    // The ids do not come in their order, as with the GUIDs of an application.
    public static string IdOf(int number) => $"order-{unchecked((uint)number * 2654435761u):x8}";

    /// <summary>Does nothing but report if the directory is filled.</summary>
    public static async Task RunAsync(string directory, int megabytes)
    {
        var (report, ids) = (Path.Combine(directory, "filled"), IdsOf(megabytes));
        if (!File.Exists(report))
        {
            using var cluster = new JournalCluster(directory, founders: 1);
            await cluster.StartAsync();
            await using var application = Application.OnRaft(cluster.Seeds);
            var (journal, clock) = (new JournalClient(application.Raft), Stopwatch.StartNew());
            await Parallel.ForAsync(
                0, ids, new ParallelOptions { MaxDegreeOfParallelism = WritesInFlight },
                async (number, token) =>
                {
                    if (await journal.ExecuteAsync(EventsOf(number), token) is JournalRefusal refusal)
                        throw new InvalidOperationException($"{IdOf(number)}: {refusal}");
                });
            await application.Raft.TakeSnapshotAsync(cluster.AddressOf(1), SizeRun.Patience);
            File.WriteAllText(
                report,
                $"{megabytes} MB: {(long)ids * EventsOfId:N0} events of {ids:N0} ids in "
                + $"{clock.Elapsed.TotalSeconds:F0} s, at most {cluster.PeakMegabytes:F0} MB resident");
        }

        Console.WriteLine(File.ReadAllText(report));
    }

    /// <summary>Throws unless an id's last event has the expected number.</summary>
    public static async Task RequireAsync(Application application, string id, long events = EventsOfId)
    {
        var page = await new JournalClient(application.Raft)
            .ReadAsync(Source.Id, Encoding.UTF8.GetBytes(id), 0, long.MaxValue, CancellationToken.None);
        if (page.Head != events)
            throw new InvalidOperationException($"{id} has {page.Head} of its {events} events.");
    }

    public static WriteEvents EventsOf(int number)
    {
        using var events = new Packer();
        using var tags = new Packer();
        tags.Text($"region-{number % Tags}");
        var payload = new byte[Write.DefaultBytes];
        for (var sequenceNr = 1; sequenceNr <= EventsOfId; sequenceNr++)
        {
            Random.Shared.NextBytes(payload);
            EventFields.Write(events, sequenceNr, tags.Written, payload);
        }

        return new WriteEvents(Encoding.UTF8.GetBytes(IdOf(number)), Known: 0, events.ToArray());
    }
}
