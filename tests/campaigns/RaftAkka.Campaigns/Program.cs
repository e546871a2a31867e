using System.Text.Json;
using RaftAkka.Campaigns;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Healing;
using RaftAkka.Campaigns.Long;
using RaftAkka.Campaigns.Messages;
using RaftAkka.Campaigns.Sharding;
using RaftAkka.Campaigns.Shopping;
using RaftAkka.Campaigns.Stress;
using RaftAkka.Campaigns.Year;
using RaftAkka.Platform;
using RaftAkka.Testing.Harness;

if (args is ["endurance" or "steady" or "soak" or "stress", ..])
{
    // These put load on a store as raftakka bench does. The others are, or call, ordinary applications.
    OwnProcess.Declare();
    if (UsageCheck.MistakeIn(args, CampaignVerbs.Usage) is { } mistake)
    {
        Console.Error.WriteLine(mistake);
        return 2;
    }
}

var arguments = new Arguments(args);
switch (args)
{
    case ["endurance", ..]:
        return await EnduranceRun.ShowAsync(arguments);
    case ["steady", ..]:
        return await SteadyRun.ShowAsync(arguments);
    case ["soak", ..]:
        return await SoakRun.RunAsync(arguments.Fraction("--minutes") ?? 60);
    case ["stress", ..]:
        return await StressRun.ShowAsync(arguments);
    case ["sharding", ..]
        when args.Length <= 3 && (Number(1, 600), Number(2, 1)) is ( > 0 and var seconds, > 0 and var seed):
        return await ShardingCampaign.RunAsync(TimeSpan.FromSeconds(seconds), seed);
    case ["healing", "store" or "journal", ..] when args.Length <= 5
        && (Number(2, 10), Number(3, 100), Number(4, 1))
            is ( > 0 and var rounds, > 0 and var size, > 0 and var seed):
        return await HealingCampaign.RunAsync(isStore: args[1] == "store", rounds, size, seed);
    case ["shop", ..]
        when args.Length <= 3 && (Number(1, 600), Number(2, 1)) is ( > 0 and var seconds, > 0 and var seed):
        return await NodeNetwork.RunAsync(ShopCampaign.NodeCount, async network =>
        {
            using var campaign = new ShopCampaign(network, seed);
            return await campaign.RunAsync(TimeSpan.FromSeconds(seconds));
        });
    case ["deploys", .. var words] when DeployRun.Accepts(words):
        return await DeployRun.RunAsync(words);
    case ["counters", _, LinkRun.Word, .. var numbers] when Number(1, 0) > 0 && LinkRun.Accepts(numbers):
        return await LinkRun.RunAsync(Number(1, 0), numbers);
    case ["counters", _, .. var words] when Number(1, 0) > 0 && CounterRun.Accepts(words):
        return await CounterRun.RunAsync(Number(1, 0), words);
    case ["overload", "many" or "one" or "awaiting", ..]
        when args.Length <= 3 && Number(2, 60) is > 0 and var seconds:
        var ids = args[1] == "one" ? 1 : OverloadRun.ManyIds;
        return await OverloadRun.RunAsync(
            parts => parts.BurstAsync(ids, TimeSpan.FromSeconds(seconds)), awaits: args[1] == "awaiting");
    case ["stops", "upgrade"]:
        return await StopRun.UpgradeAsync();
    case ["stops", ..] when args.Length <= 2 && Number(1, 20) is > 0 and var count:
        return await StopRun.RunAsync(count);
    case ["overload", "queries"]:
        return await OverloadRun.RunAsync(parts => parts.QueryAsync(), adds: "view");
    case ["overload", "ids", ..] when args.Length <= 3 && Number(2, 1_000_000) is > 0 and var count:
        return await OverloadRun.RunAsync(parts => parts.PassIdsAsync(count));
    case ["messages", "behind", _, .. var words] when Number(2, 0) is > 0 and var count
        && words is [] or ["slow" or "failing", "one" or "many"]:
        return await MessageRun.BehindAsync(count, words);
    case ["messages", "outage", ..] when args.Length <= 3 && Number(2, 1200) is > 0 and var count:
        return await MessageRun.RunAsync(cluster => new DelayParts(cluster).OutageAsync(count));
    case ["messages", "refunds", _, .. var words]
        when Number(2, 0) is > 0 and var count && words is [] or ["kill"]:
        return await MessageRun.RunAsync(
            cluster => new RefundsPart(cluster).RunAsync(count, words is [_]), RefundsPart.Variables);
    case ["messages", "erases", ..] when args.Length <= 3 && Number(2, 10_000) is > 0 and var count:
        return await MessageRun.RunAsync(
            cluster => new ErasesPart(cluster).RunAsync(count), hocon: ErasesPart.Hocon);
    case ["messages", "large"]:
        return await MessageRun.RunAsync(
            cluster => new LargeStatesPart(cluster).RunAsync(), [LargeStatesPart.HeapLimit]);
    case ["messages", "upgrade"]:
        return await MessageRun.RunAsync(
            cluster => new UpgradePart(cluster).RunAsync(), [DeploySetup.HeadersVariable]);
    case ["year", var build, var folder, _, .. var steps] when Number(3, 0) is > 0 and var seed:
        return await YearRun.RunAsync(build, folder, seed, steps);
    case ["shop-node", var directory]:
        await CampaignNode.RunAsync(directory);
        return Environment.ExitCode;
    case ["node", var json]:
        await JsonSerializer.Deserialize<ShardingNode>(json)!.RunAsync();
        return 0;
    default:
        Console.Error.WriteLine(CampaignVerbs.Usage);
        return 2;
}

int Number(int at, int otherwise) =>
    at >= args.Length ? otherwise : int.TryParse(args[at], out var number) ? number : 0;
