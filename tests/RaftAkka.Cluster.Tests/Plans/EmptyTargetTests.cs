using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>An empty backup target over a weaker source, in each way of hosting a server.</summary>
[Needs(Need.Machine)]
public sealed class EmptyTargetTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("environment: BackupTarget= | file: backup.target = weaker")]
    [InlineData("config: BackupTarget=\r | file: backup.target = weaker")]
    [InlineData("config: BackupTarget= | hocon: backup.target = weaker")]
    [InlineData("environment: BackupTarget= | json: BackupTarget=weaker")]
    [InlineData("set: backup.target= | file: backup.target = weaker")]
    [InlineData("set: backup.target= | environment: BackupTarget=weaker")]
    [InlineData("hocon: backup.target = \"\" | file: backup.target = weaker")]
    [InlineData("journal: backup.target = \"\" | hocon: backup.target = weaker")]
    public void A_server_is_refused_exactly_if_it_loses_the_weaker_target(string inputs)
    {
        var results = Results(inputs);

        Assert.All(results, result => Assert.NotEqual(result.HasBackups, result.IsRefused));
        Assert.Contains(results, result => result.IsRefused);
    }

    [Theory]
    [InlineData("config: BackupTarget=")]
    [InlineData("config: BackupTarget= | file: backup.target = off")]
    [InlineData("environment: BackupTarget= | json: BackupTarget=off")]
    [InlineData("config: BackupTarget=off | file: backup.target = weaker")]
    [InlineData("code: BackupTarget=off | config: BackupTarget= | file: backup.target = weaker")]
    [InlineData("code: BackupTarget=own | environment: BackupTarget= | json: BackupTarget=weaker")]
    [InlineData("config: BackupTarget=stronger | file: backup.target = \"\"")]
    public void An_empty_target_that_turns_nothing_off_is_accepted(string inputs) =>
        Assert.All(Results(inputs), result => Assert.False(result.IsRefused));

    [Fact]
    public void A_client_takes_no_backups_and_so_accepts_it()
    {
        var ways = HostingWays.All.Where(way => way.Name is "journal client" or "cluster client");
        const string Inputs = "environment: BackupTarget= | json: BackupTarget=weaker";

        Assert.All(ways, way => Assert.Null(way.Plan(new($"{way.Least} | {Inputs}", _folder.Path)).Refusal));
    }

    [Theory, InlineData("", true), InlineData("off", false)]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task A_server_without_backups_warns_unless_they_are_off(string target, bool warns)
    {
        await using var node = await HostedNode.StartAsync(akka => akka.WithRaftCluster(options =>
        {
            (options.DataDirectory, options.BackupTarget) = (_folder["data"], target);
            options.Servers.Add($"127.0.0.1:{FreePorts.Find(1)[0]}");
        }));

        var log = await node.ReadLogAsync();

        Assert.Equal(warns, log.Contains("takes no backups", StringComparison.Ordinal));
    }

    private List<(string Way, bool HasBackups, bool IsRefused)> Results(string inputs)
    {
        var ways = HostingWays.All
            .Where(way => way.HasServer && way.Takes(new(inputs, _folder.Path))).ToList();
        Assert.NotEmpty(ways);
        return ways.ConvertAll(way =>
        {
            var plan = way.Plan(new($"{way.Least} | {inputs}", _folder.Path));
            if (plan.Refusal is not null) Assert.Contains("turns off the", plan.Refusal);
            return (
                way.Name,
                plan.All.Exists(fact => fact is { Name: "BackupTarget", Part: not "leases server" }),
                plan.Refusal is not null);
        });
    }
}
