using System.Text.Json;
using RaftAkka.Coordination.Tests;
using RaftAkka.Coordination.Tests.Nodes;

const string DefaultTimings = "--default-timings";

switch (args)
{
    case ["node", var json]:
        await JsonSerializer.Deserialize<ApplicationNode>(json)!.RunAsync();
        return 0;
    case ["seeds", var text] when int.TryParse(text, out var seeds) && seeds > 0:
        Console.WriteLine($"{seeds} seeds passed, with {SimulatedLeaseTests.RunSeeds(seeds)} acquisitions");
        return 0;
    case ["scenarios", .. var words] when words.Except([DefaultTimings]).All(ClusterScenarios.All.ContainsKey):
        var (status, names) = (0, words.Where(word => word != DefaultTimings).ToArray());
        foreach (var name in names is [] ? [.. ClusterScenarios.All.Keys] : names)
        {
            var (run, setup) = ClusterScenarios.All[name];
            try
            {
                Console.WriteLine($"{name}: passed, {await run(setup with { HasDefaultTimings = words.Contains(DefaultTimings) })}");
            }
            catch (InvalidOperationException failure)
            {
                Console.WriteLine($"{name}: failed, {failure}");
                status = 1;
            }
        }

        return status;
    default:
        Console.Error.WriteLine($"Usage: seeds COUNT, or scenarios [{DefaultTimings}] [{string.Join('|', ClusterScenarios.All.Keys)}]...");
        return 2;
}
