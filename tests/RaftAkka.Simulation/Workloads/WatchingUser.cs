using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>A user that watches all keys from the first revision on, and notes what it gets.</summary>
internal sealed class WatchingUser(
    World world, SimulatedClient client, ReadConsistency reads = ReadConsistency.Linearizable)
{
    private static readonly WatchQuery Query = new(KeyRange.All) { From = 1, WithPrevious = true };

    private readonly WatchProgress _progress = new(Query);

    /// <summary>What it got, in order. Each revision is a line.</summary>
    public List<string> Seen { get; } = [];

    public long Through => _progress.Cursor.After;

    public void Watch()
    {
        var request = Request.Watching(new WatchRequest(Query, _progress.Cursor, reads == ReadConsistency.Linearizable));
        var call = new ClientCall(ClientCallKind.Query, request, TimeSpan.FromDays(1))
        {
            IsLongPoll = true, Consistency = reads,
        };
        client.Call(call, (reply, failure) =>
        {
            if (reply is not { } answer || ReplyReader.Status(answer) != ReplyStatus.Done)
            {
                world.Violations.Report("a watch goes on", $"that of {client.Name} ends: {failure?.Message ?? "it is refused"}");
                return;
            }

            foreach (var revision in _progress.Take(ReplyReader.Watch(answer)!)!) Seen.Add(Show(revision));
            Watch();
        });
    }

    /// <summary>All changes that a server has, as the user would have noted them.</summary>
    public static List<string> AllOf(SimulatedServer server)
    {
        var (progress, all) = (new WatchProgress(Query), new List<string>());
        for (var before = -1L; progress.Cursor.After > before;)
        {
            before = progress.Cursor.After;
            var answer = server.Query(Request.Watching(new WatchRequest(Query, progress.Cursor)));
            all.AddRange(progress.Take(ReplyReader.Watch(answer)!)!.Select(Show));
        }

        return all;
    }

    private static string Show(RevisionChanges revision) =>
        $"{revision.Revision}: {string.Join(", ", revision.Changes.Select(change => $"{change.Kind} {change.Entry}, {change.Previous}"))}";
}
