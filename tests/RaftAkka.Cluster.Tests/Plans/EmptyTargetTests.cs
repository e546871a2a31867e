using RaftAkka.Testing.Disks;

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
    public void A_server_warns_exactly_if_it_loses_the_weaker_target(string inputs)
    {
        var results = Results(inputs);

        Assert.All(results, result => Assert.NotEqual(result.HasBackups, result.Warns));
        Assert.Contains(results, result => result.Warns);
    }

    [Theory]
    [InlineData("config: BackupTarget=")]
    [InlineData("config: BackupTarget= | file: backup.target = off")]
    [InlineData("environment: BackupTarget= | json: BackupTarget=off")]
    [InlineData("config: BackupTarget=off | file: backup.target = weaker")]
    [InlineData("code: BackupTarget=off | config: BackupTarget= | file: backup.target = weaker")]
    [InlineData("config: BackupTarget=stronger | file: backup.target = \"\"")]
    public void An_empty_target_that_turns_nothing_off_gets_no_warning(string inputs) =>
        Assert.All(Results(inputs), result => Assert.False(result.Warns));

    private List<(string Way, bool HasBackups, bool Warns)> Results(string inputs)
    {
        var ways = HostingWays.All
            .Where(way => way.HasServer && way.Takes(new(inputs, _folder.Path))).ToList();
        Assert.NotEmpty(ways);
        return ways.ConvertAll(way =>
        {
            var plan = way.Plan(new($"{way.Least} | {inputs}", _folder.Path));
            Assert.Null(plan.Refusal);
            return (
                way.Name,
                plan.All.Exists(fact => fact is { Name: "BackupTarget", Part: not "leases server" }),
                plan.All.Exists(fact => fact.Value.Contains("turns off the", StringComparison.Ordinal)));
        });
    }
}
