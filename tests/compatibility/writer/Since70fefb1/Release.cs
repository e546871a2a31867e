using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.Compatibility;

/// <summary>What releases do from 70fefb1 on.</summary>
internal static class Release
{
    private static readonly KeyValueSettings SmallStore = new()
    {
        HistoryAge = TimeSpan.Zero,
        HistoryRevisions = 30,
        HistoryBytesMax = 1024 * 1024,
        StoreBytesMax = 200_000,
    };

    public static IReadOnlyList<Scenario> Scenarios { get; } =
    [
        new("leases", LeasesAsync),
        new("history", HistoryAsync),
        new("typed", Warehouse.PlayAsync) { Machine = () => new Warehouse(), Read = Warehouse.ReadAsync },
#if !RELEASE_70FEFB1
        .. LaterScenarios.All,
#endif
    ];

    public static IReadOnlyList<ServerId> RemovedOf(ClusterMembers members) => members.Removed;

    public static async Task<ClientView> ReadStoreAsync(RaftClient client)
    {
        var (view, store) = (await ClientView.OfKeysAsync(client), new KeyValueClient(client));
        var status = await store.StatusAsync();
        var settings = status.Settings;
        view["settings"] =
        [
            $"history: {settings.HistoryAge}, {settings.HistoryRevisions} revisions",
            $"history: {settings.HistoryBytesMax} bytes; store: {settings.StoreBytesMax} bytes",
        ];
        view["leases"] = [];
        await foreach (var lease in store.ListLeasesAsync())
        {
            var keys = (await store.GetLeaseAsync(lease.Id))!.Keys.Select(ClientView.Text);
            view["leases"].Add($"{lease.Id.Value} for {lease.TimeToLive}: {string.Join(", ", keys)}");
        }

        view["history"] = [$"{status.HistoryBytes} bytes after revision {status.CompactedRevision}"];
        if (status.CompactedRevision == status.Revision) return view;

        var all = new WatchQuery(KeyRange.All) { From = status.CompactedRevision + 1, WithPrevious = true };
        await foreach (var revision in store.WatchAsync(all))
        {
            view["history"].AddRange(revision.Changes.Select(
                change => $"{change.Kind} {Line(change.Entry)}; before: {Line(change.Previous)}"));
            if (revision.Revision == status.Revision) break;
        }

        return view;
    }

    private static string Line(KeyValueEntry? entry) =>
        entry is null ? "nothing" : $"{ClientView.Line(entry)}, lease {entry.Lease.Value}";

    private static async Task LeasesAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await UseLeasesAsync(new KeyValueClient(cluster.Client), first: 10);
        await Scenario.SnapshotAsync(cluster);
        await Scenario.RestartAsync(cluster);
        await UseLeasesAsync(new KeyValueClient(cluster.Client), first: 20);
    }

    private static async Task UseLeasesAsync(KeyValueClient store, int first)
    {
        var kept = await store.GrantLeaseAsync(TimeSpan.FromDays(365), new LeaseId(first));
        var revoked = await store.GrantLeaseAsync(TimeSpan.FromDays(1), new LeaseId(first + 1));
        await store.GrantLeaseAsync(TimeSpan.FromHours(1), new LeaseId(first + 2));
        var scoped = await store.WithLeasePrefix("tenant/")
            .GrantLeaseAsync(TimeSpan.FromHours(2), new LeaseId(first + 3));
        await store.PutAsync($"tenant/{first}", "scoped", scoped);
        await store.PutAsync($"{first}/moved", "to another lease", revoked);
        await store.PutAsync($"{first}/moved", "to another lease", kept);
        await store.PutAsync($"{first}/freed", "with a lease", kept);
        await store.PutAsync($"{first}/freed", "without");
        await store.PutAsync($"{first}/revoked", "soon", revoked);
        await store.RevokeLeaseAsync(revoked);

        var expiring = await store.GrantLeaseAsync(TimeSpan.FromSeconds(1), new LeaseId(first + 4));
        var put = await store.PutAsync($"{first}/expired", "soon", expiring);
        await store.WatchAsync($"{first}/expired", put.ModRevision).FirstAsync(change => change.IsDelete);
        await store.RenewLeasesAsync([kept, revoked]);
    }

    private static async Task HistoryAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        var store = new KeyValueClient(cluster.Client);
        await store.ConfigureAsync(SmallStore);
        await Scenario.WriteKeysAsync(cluster.Client, "a");
        await store.CompactAsync(5);
        await Scenario.WriteKeysAsync(cluster.Client, "b");
        await TransactAsync(store, "a");
        await Scenario.SnapshotAsync(cluster);
        await Scenario.WriteKeysAsync(cluster.Client, "c");
        await TransactAsync(store, "b");

        Task full = store.PutAsync("refused", new string('v', (int)SmallStore.StoreBytesMax));
        await full.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (full.Exception?.InnerException is not KeyValueRefusedException)
            throw new InvalidOperationException("The full store did not refuse a put.");
    }

    // Each branch once.
    private static async Task TransactAsync(KeyValueClient store, string round)
    {
        var nested = new Transaction
        {
            If = [Condition.HasValue($"{round}/swapped", "newer")],
            Then = [Operation.Put("nested", round)],
        };
        var transaction = new Transaction
        {
            If = [Condition.Exists($"{round}/again"), Condition.Absent(KeyRange.Prefix("none/"))],
            Then = [Operation.Delete(KeyRange.Between($"{round}/a", $"{round}/l")), Operation.Run(nested)],
            Else = [Operation.Put("else", round), Operation.Get(KeyRange.Prefix($"{round}/"))],
        };
        await store.TransactAsync(transaction);
        await store.TransactAsync(transaction);
    }
}
