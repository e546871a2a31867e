using System.Text;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;

namespace RaftAkka.Compatibility;

/// <summary>What only release aed9852 does.</summary>
internal static class Release
{
    public static IReadOnlyList<Scenario> Scenarios { get; } =
        [new("refused-commands", RefusedCommandsAsync), new("large-results", LargeResultsAsync)];

    public static Task<ClientView> ReadStoreAsync(RaftClient client) => ClientView.OfKeysAsync(client);

    public static IReadOnlyList<ServerId> RemovedOf(ClusterMembers members) => members.Retired;

    // The store logs and refuses these commands, and 70fefb1 applies them.
    private static async Task RefusedCommandsAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        var tooLarge = Value(KeyValueLimits.ValueBytesMax + 1);
        byte[][] commands =
        [
            [1, 1, .. Key("put"), .. tooLarge],
            [1, 3, .. Key("swap-if-absent"), 0, .. tooLarge],
            [1, 4, .. Key("swap-if-revision"), .. new byte[8], .. tooLarge],
            [1, 6, .. new byte[8]],    // Compact.
            [1, 7, .. new byte[32]],   // Configure a store without room.
        ];
        foreach (var command in commands)
        {
            if ((await cluster.Client.ExecuteAsync(command)).Length != 2)
                throw new InvalidOperationException($"A command of kind {command[1]} was not refused.");
        }

        await Scenario.WriteKeysAsync(cluster.Client, "a");
    }

    // Each session gets almost 16 MiB of results, which 70fefb1 counts as more. Together they have more than
    // its 128 MiB. So it would refuse each put below, and forget the first sessions.
    private static async Task LargeResultsAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await cluster.Client.ExecuteAsync(Put("large", KeyValueLimits.ResultValueBytesMax));
        byte[] failingSwap = [1, 3, .. Key("large"), 0, .. Value(0)];
        var sessions = new List<RawSession>();
        for (var n = 0; n < 9; n++)
        {
            var session = await RawSession.OpenAsync(cluster.SystemOf("n1"), $"client-{n}");
            for (var batch = 0; batch < 20; batch++)
                await session.SendAsync([.. Enumerable.Repeat(failingSwap, 200)]);
            await session.SendAsync([Put($"after-16-MiB/{n}", 0)]);
            sessions.Add(session);
        }

        foreach (var (n, session) in sessions.Index())
        {
            session.AcknowledgeAll();
            await session.SendAsync([Put($"after-128-MiB/{n}", 0)]);
        }
    }

    private static byte[] Put(string key, int valueBytes) => [1, 1, .. Key(key), .. Value(valueBytes)];

    private static byte[] Key(string key) => [(byte)key.Length, 0, .. Encoding.ASCII.GetBytes(key)];

    private static byte[] Value(int bytes) => [.. BitConverter.GetBytes(bytes), .. new byte[bytes]];
}
