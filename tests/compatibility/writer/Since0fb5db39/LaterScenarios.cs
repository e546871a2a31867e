using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Operations;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>What releases do from 0fb5db39 on. Give each new kind of stored state a scenario here.</summary>
internal static class LaterScenarios
{
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("journal", Diaries.PlayAsync) { Machine = () => new JournalMachine(), Read = Diaries.ReadAsync },
        new("etcd", EtcdServer.PlayAsync) { Read = EtcdServer.ReadAsync },
        new("leader-commands", LeaderCommandsAsync),
        new("typed-fields", Ledger.PlayAsync) { Machine = () => new Ledger(), Read = Ledger.ReadAsync },
#if !RELEASE_0FB5DB39
        .. JournalScenarios.All,
        new("founding-id", Founding.PlayAsync) { Read = Founding.ReadAsync },
        new("etcd-users", EtcdUsers.PlayAsync) { Read = EtcdUsers.ReadAsync },
        new("typed-flags", Doorkeeper.PlayAsync)
        {
            Machine = () => new Doorkeeper(),
            Read = Doorkeeper.ReadAsync,
        },
#endif
#if !RELEASE_0FB5DB39 && !RELEASE_D949F0FB
        .. TargetScenarios.All,
#endif
#if !RELEASE_0FB5DB39 && !RELEASE_D949F0FB && !RELEASE_460A43D6
        TypedShop.Scenario,
#endif
#if RELEASE_1783075D || RELEASE_4FAD736B || RELEASE_513D23FC
        CommandsOnce.Scenario,
        Baskets.Scenario,
#endif
#if RELEASE_513D23FC
        .. Upgrade.Wallets.Scenarios,
#endif
#if !RELEASE_0FB5DB39 && !RELEASE_D949F0FB && !RELEASE_460A43D6 && !RELEASE_16E8E4AB
#if !RELEASE_1783075D
        Decisions.Scenario,
#if !RELEASE_4FAD736B
        WithHeaders.Scenario,
        Meters.Scenario,
#if !RELEASE_513D23FC
        WithCatalog.Scenario,
#endif
#endif
#endif
#endif
    ];

    // The log has a skip of revisions and a memory limit, and the final backup has that limit in its state.
    private static async Task LeaderCommandsAsync(LoopbackCluster cluster)
    {
        var work = Directory.CreateTempSubdirectory("raftakka-fixture-");
        var backup = Path.Combine(work.FullName, FixtureWriter.BackupName);
        await using (var lost = new LoopbackCluster(work.FullName, () => new KeyValueMachine(), "lost"))
        {
            lost.Start("n1");
            await Scenario.WriteKeysAsync(lost.Client, "a");
            await lost.Client.BackupAsync(lost.AddressOf("n1"), backup);
        }

        Restoration.Run(backup, cluster.DirectoryOf("n1"), new(cluster.Name), new("n1"));
        work.Delete(recursive: true);
        cluster.Start("n1");

        // With the writer's heap, the leader logs a limit at the first heartbeat beyond 6 MiB.
        var store = new KeyValueClient(cluster.Client);
        for (var n = 0; n < 7; n++) await store.PutAsync($"large/{n}", new string('v', 1_000_000));
        var lease = await store.GrantLeaseAsync(TimeSpan.FromSeconds(1));   // It outlasts many heartbeats.
        var put = await store.PutAsync("large", "leased", lease);
        await store.WatchAsync("large", put.ModRevision).FirstAsync(change => change.IsDelete);
        await store.TransactAsync(new Transaction { Then = [Operation.Delete(KeyRange.Prefix("large/"))] });
        await store.CompactAsync((await store.PutAsync("large", "deleted")).ModRevision);
        await Scenario.WriteKeysAsync(cluster.Client, "b");
    }
}
