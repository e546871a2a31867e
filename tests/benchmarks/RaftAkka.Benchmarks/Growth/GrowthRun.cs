using System.Diagnostics;
using System.Globalization;
using System.Text;
using RaftAkka.Benchmarks.Peers;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Watch;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Up;

namespace RaftAkka.Benchmarks.Growth;

/// <summary>Measures stores of several sizes under load, and compares their restart with etcd's.</summary>
internal static class GrowthRun
{
    public const int ValueBytes = 256;

    private const int KeysPerTransaction = 100;
    private const int Loaders = 16;
    private const int Restarts = 3;
    private const int ComparedKeys = 1_000_000;
    private const double StallMsMax = 250;
    private const double ResidentMiBMax = 2.2 * 1024;

    /// <returns>0 if all sizes keep the limits for elections, stalls, memory and the restart.</returns>
    public static async Task<int> ShowAsync(Arguments arguments)
    {
        var sizes = (arguments.Option("--keys") ?? "100000,1000000,4000000").Split(',')
            .Select(size => int.Parse(size, CultureInfo.InvariantCulture)).ToList();
        var seconds = (arguments.Option("--seconds") ?? "60,60,600").Split(',')
            .Select(time => int.Parse(time, CultureInfo.InvariantCulture)).ToList();
        Console.WriteLine(
            "| keys | seconds | puts/s | lists | failed lists | snapshots | elections | longest stall ms "
            + "| longest GC pause ms | resident MiB | restart s | etcd's restart s |");
        Console.WriteLine(string.Concat(Enumerable.Repeat("|---:", 12)) + "|");

        var holds = true;
        foreach (var (at, keys) in sizes.Index())
        {
            var time = TimeSpan.FromSeconds(seconds[Math.Min(at, seconds.Count - 1)]);
            var (served, restart) = await MeasureAsync(keys, time, arguments);
            var compares = keys <= ComparedKeys && EtcdPeer.IsInstalled && !arguments.Has("--no-etcd");
            Spread? etcd = compares ? await RestartOfEtcdAsync(keys) : null;
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                $"| {keys:N0} | {time.TotalSeconds} | {served.Puts / time.TotalSeconds:N0} | {served.Lists} "
                + $"| {served.FailedLists} | {served.Snapshots} | {served.Elections} | {served.StallMs:N0} "
                + $"| {served.PauseMs:N0} | {served.ResidentMiB:N0} | {restart} | {etcd} |"));
            holds &= served is { Elections: 0, FailedLists: 0, StallMs: <= StallMsMax }
                && served.ResidentMiB <= ResidentMiBMax
                && !(keys == ComparedKeys && restart.Median > etcd?.Median);
        }

        return holds ? 0 : 1;
    }

    public static byte[] KeyOf(int number) => Encoding.ASCII.GetBytes($"k/{number:D10}");

    private static async Task<(GrowthLoad Served, Spread Restart)> MeasureAsync(
        int keys, TimeSpan time, Arguments arguments)
    {
        await using var fleet = await StateFleet.StartAsync("", arguments.Number("--servers", 3));
        await FillAsync(keys, (batch, value) => fleet.Keys.TransactAsync(
            new Transaction { Then = [.. batch.Select(key => Operation.Put(key, value))] }));

        var load = new GrowthLoad(fleet, keys, arguments.Number("--rate", 10_000));
        await load.RunAsync(time);

        var follower = (await fleet.LeaderAsync() + 1) % fleet.Nodes.Count;
        return (load, await RepeatAsync(() => RestartAsync(fleet.Nodes, follower)));
    }

    // As for etcd: until the server itself passes a linearizable read, without a client's reconnect.
    private static async Task<double> RestartAsync(NodeFleet nodes, int node)
    {
        nodes.Kill(node);
        var address = $"127.0.0.1:{FreePorts.Find(1).Single()}";
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var watch = Stopwatch.StartNew();
        await nodes.StartWithOptionsAsync(node, ["--http", address]);
        for (; ; await Task.Delay(50, timeout.Token))
        {
            using var answer = await http.GetAsync(new Uri($"http://{address}/health/ready"), timeout.Token);
            if (answer.IsSuccessStatusCode) return watch.Elapsed.TotalSeconds;
        }
    }

    private static async Task<Spread> RestartOfEtcdAsync(int keys)
    {
        await using var etcd = (EtcdPeer)await EtcdPeer.StartAsync();
        await FillAsync(keys, etcd.PutAllAsync);
        return await RepeatAsync(async () => (await etcd.RestartFollowerAsync()).TotalSeconds);
    }

    private static async Task FillAsync(int keys, Func<byte[][], byte[], Task> put)
    {
        var (value, watch) = (new byte[ValueBytes], Stopwatch.StartNew());
        await Parallel.ForEachAsync(
            Enumerable.Range(0, keys).Select(KeyOf).Chunk(KeysPerTransaction),
            new ParallelOptions { MaxDegreeOfParallelism = Loaders },
            async (batch, _) => await put(batch, value));
        Console.Error.WriteLine($"  wrote {keys:N0} keys in {watch.Elapsed.TotalSeconds:N1} s");
    }

    private static async Task<Spread> RepeatAsync(Func<Task<double>> measure)
    {
        var seconds = new List<double>();
        while (seconds.Count < Restarts) seconds.Add(await measure());
        return Spread.Of(seconds);
    }
}
