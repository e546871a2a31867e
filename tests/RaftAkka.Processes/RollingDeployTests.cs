using RaftAkka.Campaigns.Deploys;
using Xunit.Abstractions;

namespace RaftAkka.Processes;

/// <summary>The short form of the campaign 'deploys'. Its three copies need both cores.</summary>
[Collection(nameof(RollingDeployTests))]
[CollectionDefinition(nameof(RollingDeployTests), DisableParallelization = true)]
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class RollingDeployTests(ITestOutputHelper output)
{
    // Only this wait is shorter than its default.
    private const string ShortWait = "akka.cluster.sharded-daemon-process.keep-alive-interval = 1s";

    [FactOn(Systems.Linux)]
    public async Task A_rolling_deploy_of_a_new_release_fails_no_request_and_runs_nothing_twice()
    {
        using var folder = new TempFolder();
        await using var campaign = new DeployCampaign(new DeploySetup(folder.Path, DeploySetup.OnLoopback())
        {
            Hocon = ShortWait,
            PollInterval = TimeSpan.FromMilliseconds(200),
        });

        var reports = await campaign.RunAsync(campaign.Steps.Deploy(release: 2)).ToListAsync();

        reports.ForEach(report => output.WriteLine($"{report}"));
        foreach (var log in Directory.GetFiles(folder.Path, "*.log").Order())
            output.WriteLine($"{log}:\n{await File.ReadAllTextAsync(log)}");
        Assert.Empty(reports.SelectMany(report => report.Violations));
        Assert.Empty(reports.SelectMany(report => report.Failed));
        Assert.Equal([new(2, 0), new(1, 0), new CopyExit(0, 0)], reports.SelectMany(report => report.Exits));

        // Only release 2 stores the currency, so both releases have written.
        var events = (await campaign.Reader.ReadEventsAsync()).Values.SelectMany(wallet => wallet).ToList();
        Assert.Contains(events, stored => stored.Currency is null);
        Assert.Contains(events, stored => stored.Currency == "USD");
        Assert.Equal(reports.Sum(report => report.Requests.Length), events.Count);
    }
}
