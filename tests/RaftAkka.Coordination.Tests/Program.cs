using System.Text.Json;
using RaftAkka.Coordination.Tests;
using RaftAkka.Coordination.Tests.Nodes;

switch (args)
{
    case ["node", var json]:
        await JsonSerializer.Deserialize<ApplicationNode>(json)!.RunAsync();
        return 0;
    case ["seeds", var text] when int.TryParse(text, out var seeds) && seeds > 0:
        Console.WriteLine($"{seeds} seeds passed, with {SimulatedLeaseTests.RunSeeds(seeds)} acquisitions");
        return 0;
    case ["scenarios", .. var names] when names.All(ClusterScenarios.All.ContainsKey):
        var status = 0;
        foreach (var name in names is [] ? [.. ClusterScenarios.All.Keys] : names)
        {
            try
            {
                Console.WriteLine($"{name}: passed, {await ClusterScenarios.All[name]()}");
            }
            catch (InvalidOperationException failure)
            {
                Console.WriteLine($"{name}: failed, {failure}");
                status = 1;
            }
        }

        return status;
    default:
        Console.Error.WriteLine($"Usage: seeds COUNT, or scenarios [{string.Join('|', ClusterScenarios.All.Keys)}]...");
        return 2;
}
