using RaftAkka.Compatibility;

var folder = Directory.CreateDirectory(args[0]).FullName;
foreach (var scenario in Scenario.OfEveryRelease.Concat(Release.Scenarios))
{
    if (scenario.OnlyRelease is { } only && only != args[1]) continue;

    await FixtureWriter.WriteAsync(scenario, folder);
    Console.WriteLine($"wrote {scenario.Name}");
}
