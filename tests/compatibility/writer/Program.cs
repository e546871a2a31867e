using RaftAkka.Compatibility;

var folder = Directory.CreateDirectory(args[0]).FullName;
foreach (var scenario in Scenario.OfEveryRelease.Concat(Release.Scenarios))
{
    await FixtureWriter.WriteAsync(scenario, folder);
    Console.WriteLine($"wrote {scenario.Name}");
}
