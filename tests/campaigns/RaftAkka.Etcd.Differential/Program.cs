using System.CommandLine;
using System.ComponentModel;
using RaftAkka.Etcd.Differential;

var requests = new Option<int>("--requests")
{
    Description = "The number of requests to compare.",
    DefaultValueFactory = _ => 100_000,
};
var seed = new Option<int>("--seed")
{
    Description = "The same seed sends the same requests.",
    DefaultValueFactory = _ => 1,
};
var command = new RootCommand(
    "Starts etcd and raftakka, sends the same random requests to both, and stops at the first difference.")
{
    requests,
    seed,
};
command.SetAction((parsed, stop) => RunAsync(parsed.GetValue(requests), parsed.GetValue(seed), stop));
return await command.Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = ServerPair.WaitMax });

static async Task<int> RunAsync(int requests, int seed, CancellationToken stop)
{
    try
    {
        await using var etcd = await ComparedServer.StartEtcdAsync(stop);
        await using var ours = await ComparedServer.StartRaftAkkaAsync(stop);
        var pair = new ServerPair(etcd, ours);
        using var run = new DifferentialRun(pair, new Random(seed));
        await run.RunAsync(requests, stop);
        await new GatewayCases(pair).RunAsync();

        foreach (var (outcome, count) in pair.Outcomes) Console.WriteLine($"{count,8}  {outcome}");
        Console.WriteLine($"Seed {seed}: {pair.Requests} requests and {run.Events} events, no difference.");
        return pair.Requests >= requests ? 0 : 2;
    }
    catch (DifferenceException difference)
    {
        Console.WriteLine($"Seed {seed}: {difference.Message}");
        return 1;
    }
    catch (Win32Exception failure)
    {
        Console.WriteLine($"{failure.Message} This test needs Debian's package etcd-server.");
        return 2;
    }
}
