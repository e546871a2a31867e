using BenchmarkDotNet.Running;
using RaftAkka.Benchmarks;
using RaftAkka.Benchmarks.Compare;
using RaftAkka.Benchmarks.Counters;
using RaftAkka.Benchmarks.Growth;
using RaftAkka.Benchmarks.Heal;
using RaftAkka.Benchmarks.Micro;
using RaftAkka.Benchmarks.Peers;
using RaftAkka.Benchmarks.Scale;
using RaftAkka.Benchmarks.State;
using RaftAkka.Campaigns;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Platform;
using RaftAkka.Settings;

// The same setting as in raftakka, except when this process measures the client of an ordinary application.
if (args is not ["compare" or "pairs" or "counters" or DotNextPeer.NodeCommand, ..]) OwnProcess.Declare();

if (args is not ["micro" or DotNextPeer.NodeCommand or GroupsRun.NodeCommand, ..]
    && UsageCheck.MistakeIn(args, Usage.Text) is { } mistake)
{
    Console.Error.WriteLine(mistake);
    return 2;
}

var arguments = new Arguments(args);
switch (args)
{
    case ["pairs", ..]:
        return await CompareVerb.PairsAsync(arguments);

    case ["handshakes", ..]:
        Console.WriteLine(await HandshakeRun.MeasureAsync(TimeSpan.FromSeconds(arguments.At(1, 10))));
        return 0;

    case ["load", ..]:
        await CompareVerb.OursAsync(reads: false, arguments.At(1, 10), arguments.At(2, 256));
        return 0;

    case ["reads", ..]:
        await CompareVerb.OursAsync(reads: true, arguments.At(1, 10), valueBytes: 256);
        return 0;

    case ["compare", ..]:
        return await CompareVerb.RunAsync(arguments);

    case ["scale", ..]:
        return await ScaleRun.ShowAsync(arguments);

    case ["large", ..]:
        return await LargeValuesRun.ShowAsync(arguments);

    case ["growth", ..]:
        return await GrowthRun.ShowAsync(arguments);

    case ["embedding", ..]:
        await EmbeddingRun.ShowAsync(arguments.At(1, 4));
        return 0;

    case ["actors", ..]:
        await ActorsRun.ShowAsync(arguments.At(1, 9));
        return 0;

    case ["groups", ..]:
        await GroupsRun.ShowAsync(arguments.At(1, 100), Math.Max(1, arguments.Number("--slower", 1)));
        return 0;

    case [GroupsRun.NodeCommand, .. var rest]:
        await GroupsRun.ServeAsync(rest);
        return 0;

    case ["counters", ..]:
        return await CountersRun.ShowAsync(arguments.At(1, 5));

    case ["telemetry", ..]:
        await TelemetryRun.ShowAsync(arguments.At(1, 15));
        return 0;

    case ["micro", .. var rest]:
        string[] which = rest.Contains("--filter") ? rest : [.. rest, "--filter", "*"];
        BenchmarkSwitcher.FromTypes(MicroBenchmarks.All).Run(which, MicroBenchmarks.Config);
        return 0;

    case ["watchers", ..]:
        await WatchersRun.ShowAsync(
            arguments.At(1, 10_000), arguments.At(2, 1_000), arguments.At(3, 10), arguments.Has("--any") ? ReadFrom.Any : ReadFrom.Leader);
        return 0;

    case ["waiters", ..]:
        return await WaitersRun.ShowAsync(arguments.At(1, 10_000), arguments.Number("--permits", 1));

    case ["transactions", ..]:
        return await StoreRuns.TransactionsAsync(arguments.At(1, 10));

    case ["renewals", ..]:
        return await StoreRuns.RenewalsAsync(arguments.At(1, 100_000), arguments.At(2, 20));

    case ["expiry", ..]:
        return await StoreRuns.ExpiryAsync(arguments.At(1, 30));

    case ["memory", ..]:
        StoreRuns.Memory(Math.Min(arguments.At(1, 200_000), RaftAkka.Tool.Bench.BenchKey.CountMax), arguments.At(2, 256));
        return 0;

    case ["failover", ..]:
        await FailoverRun.ShowAsync(arguments.At(1, 30));
        return 0;

    case ["heal", ..]:
        return await HealRun.ShowAsync(arguments);

    case ["members", ..]:
        await MembersRun.ShowAsync();
        return 0;

    case ["capture", ..]:
        new CaptureRun(arguments.At(1, 1_000_000), arguments.At(2, 256)).Run();
        return 0;

    case ["state", "install", ..]:
        await StateRuns.InstallAsync(arguments.At(2, 500));
        return 0;

    case ["state", "start", ..]:
        await StateRuns.StartsAsync(arguments.At(2, 500), arguments.At(3, 1_000_000));
        return 0;

    case ["state", "disk", ..]:
        await StateRuns.DiskAsync(arguments.At(2, 10_000_000), arguments.At(3, 100_000));
        return 0;

    case [DotNextPeer.NodeCommand, .. var rest]:
        return await DotNextNode.RunAsync(rest);

    default:
        Console.Error.WriteLine(Usage.Text);
        return 2;
}
