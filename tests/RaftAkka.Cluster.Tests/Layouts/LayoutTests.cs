using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Cluster.Groups;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Layouts;

/// <summary>Every way of hosting or importing, in the directories around a journal of every origin.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LayoutTests : IAsyncLifetime, IDisposable
{
    private readonly Site _site = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public Task InitializeAsync() => _site.SaveCopiesAsync();

    public Task DisposeAsync() => _site.StopAsync();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("WithRaftPersistence", "app/data", "", "app/data")]
    [InlineData("WithRaftCluster", "app/data/journal", "app/data", "app/data/journal")]
    [InlineData("import", "app/data/journal", "", "app/data/journal")]
    [InlineData("0.2.0", "app/data", "", "app/data")]
    [InlineData("restore", "app/data", "app app/data/journal app/data/a/b", "app app/data app/data/a/b")]
    [InlineData("restore", "app/data/journal", "app app/data", "app app/data/journal")]
    public async Task No_journal_begins_empty_in_the_directory_of_another_or_near_an_unused_restore(
        string origin, string journal, string placesOfJournal, string placesOfCluster)
    {
        await LeaveAsync(origin, journal);
        var around = placesOfJournal.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var forCluster = placesOfCluster.Split(' ');
        await File.WriteAllTextAsync(_site["n1.conf"], NodeFile());
        var before = _site.Files();

        var refusals = new List<(string Way, string Place, string Message)>();
        foreach (var (ways, all) in new[] { (WaysOfJournal(), around), (WaysOfCluster(), forCluster) })
            foreach (var place in all)
                foreach (var (way, refuse) in ways)
                    refusals.Add((way, place, await refuse(_site[place])));

        Assert.All(refusals, refusal =>
            Assert.Contains($"{_site[journal]} has a journal", refusal.Message, StringComparison.Ordinal));
        Assert.Equal(before, _site.Files());
        Assert.Equal([Site.Account], await new JournalTool("--data", _site[journal]).LinesAsync("ids"));
    }

    [Theory]
    [InlineData("WithRaftPersistence", "data", "WithRaftPersistence", "data/audit")]
    [InlineData("WithRaftPersistence", "data/journal", "WithRaftPersistence", "data")]
    [InlineData("WithRaftPersistence", "data", "WithRaftCluster", "data/shop/journal")]
    [InlineData("WithRaftPersistence", "data/audit", "WithRaftCluster", "data/journal")]
    [InlineData("WithRaftCluster", "data/journal", "WithRaftCluster", "data/node-2/journal")]
    [InlineData("WithRaftCluster", "data/shop/journal", "import", "data")]
    public async Task Another_application_may_begin_its_journal_above_or_inside_one(
        string origin, string journal, string secondOrigin, string second)
    {
        await LeaveAsync(origin, journal);

        await LeaveAsync(secondOrigin, second);

        Assert.Equal(["1"], await new JournalTool("--data", _site[journal]).LinesAsync("last-offset"));
        Assert.Equal(["1"], await new JournalTool("--data", _site[second]).LinesAsync("last-offset"));
    }

    [Fact]
    public async Task A_new_journal_near_another_one_names_it()
    {
        await LeaveAsync("WithRaftPersistence", "data/audit");
        await File.WriteAllTextAsync(_site["n1.conf"], NodeFile());
        var (tool, other) = (new JournalTool("--data", _site["data"]), _site["data/audit"]);
        var ofCluster = $"akka.raft-cluster.data-directory = {HoconPath.Quoted(_site["data"])}";

        await tool.FailsAsync(0, $"{other} has another journal", "check", _site["n1.conf"]);
        await tool.FailsAsync(2, $"{other} has a journal", "ids");
        var warning = Assert.Single(new ClusterPlan(ofCluster, "shop").CheckDirectory());
        Assert.Contains($"{other} has another journal", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_not_in_the_list_does_not_leave_its_journal_behind()
    {
        await LeaveAsync("WithRaftPersistence", "data");

        var refusal = await RefusalAsync(() => _site.StartAsync(
            akka => akka.WithRaftCluster(_site["data"], _address, $"127.0.0.1:{FreePorts.Find(1)[0]}")));

        Assert.Contains("is not in raft.servers", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_replaces_neither_a_journal_nor_the_directory_above()
    {
        await LeaveAsync("WithRaftCluster", "data/journal");
        string[] restore = ["restore", _site["backup"], "--cluster", "new", "--id", "n1", "--data"];

        await Site.Raftakka.FailsAsync(2, "Use an empty directory", [.. restore, _site["data"]]);
        await Site.Raftakka.FailsAsync(2, "Use an empty directory", [.. restore, _site["data/journal"]]);

        Assert.Equal([Site.Deposit], await _site.RecoverAsync(akka => akka.WithRaftCluster(_site["data"])));
    }

    [Fact]
    public async Task A_restore_inside_a_journal_names_that_journal()
    {
        await LeaveAsync("WithRaftPersistence", "data");

        var (status, _, error) = await Site.Raftakka.RunAsync(
            "restore", _site["backup"], "--cluster", "new", "--id", "n1", "--data", _site["data/a/b"]);

        Assert.Equal(0, status);
        Assert.Contains($"{_site["data"]} has another journal", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data", "data/audit")]
    [InlineData("data/audit", "data")]
    public async Task A_journal_of_0_2_0_opens_near_one_that_was_upgraded_before(string old, string upgraded)
    {
        await LeaveAsync("0.2.0", "old");
        await LeaveAsync("WithRaftPersistence", "upgraded");
        foreach (var place in (string[])["data", "data/audit"])
            _site.Move(place == upgraded ? "upgraded" : "old", place);

        var events = await _site.RecoverAsync(akka => akka.WithRaftPersistence(_site[old]));

        Assert.Equal([Site.Deposit], events);
    }

    [Fact]
    public async Task The_store_of_the_leases_is_no_journal()
    {
        await LeaveAsync("WithRaftCluster", "data/journal");
        var before = _site.Files();

        await new JournalTool("--data", _site["data/leases"]).FailsAsync(2, "not been used by an", "ids");

        Assert.Equal(before, _site.Files());
    }

    [Fact]
    public async Task The_journals_of_one_application_may_be_inside_each_other()
    {
        await _site.DepositAsync(akka => akka.WithRaftPersistence(_site["data"]));

        var events = await _site.RecoverAsync(akka => akka
            .WithRaftPersistence(_site["data"])
            .WithRaftPersistence(audit =>
            {
                audit.Identifier = "audit";
                audit.IsDefaultPlugin = false;
                audit.DataDirectory = _site["data/audit"];
            }));

        Assert.Equal([Site.Deposit], events);
        Assert.True(Directory.Exists(_site["data/audit"]));
    }

    private static async Task<string> RefusalAsync(Func<Task> start) =>
        await Record.ExceptionAsync(start) is RaftConfigurationException refusal ? refusal.Message : "none";

    private static async Task<string> RefusalAsync(params string[] command)
    {
        // A server that is not refused runs until it is ready.
        using var stop = new CancellationTokenSource(Patience.Limit);
        var (status, _, error) = await new JournalTool { Stop = stop.Token }.RunAsync(command);
        return status == 2 ? error : $"status {status}";
    }

    private static Task<string> RefusalInHoconAsync(string directory, Func<DiaryApplication, Task> use) =>
        RefusalAsync(async () =>
        {
            await using var application = Site.Plain(directory);
            await use(application);
        });

    private string NodeFile() =>
        $$"""raft { id = n1, members = [{ id = n1, address = "{{_address}}" }] }""";

    private Dictionary<string, Func<string, Task<string>>> WaysOfJournal() => new()
    {
        ["WithRaftPersistence"] =
            place => RefusalAsync(() => _site.RecoverAsync(akka => akka.WithRaftPersistence(place))),
        ["a server of several"] = place => RefusalAsync(() => _site.StartAsync(
            akka => akka.WithRaftPersistence(journal =>
            {
                journal.DataDirectory = place;
                journal.Servers.Add(_address);
            }))),
        ["HOCON"] = place => RefusalInHoconAsync(place, plain => Task.FromResult(plain.Client)),
        ["JournalImport"] = place => RefusalInHoconAsync(
            place, plain => JournalImport.FromFileAsync(plain.System, _site["export"])),
        ["node"] = place => RefusalAsync("node", _site["n1.conf"], "--data", place),
        ["check"] = place => RefusalAsync("check", _site["n1.conf"], "--data", place),
        ["import"] = place => RefusalAsync("import", _site["export"], "--data", place),
        ["export"] = place => RefusalAsync("export", _site["new"], "--data", place),
        ["erase"] = place => RefusalAsync("erase", Site.Account, "--data", place),
    };

    private Dictionary<string, Func<string, Task<string>>> WaysOfCluster() => new()
    {
        ["alone"] = place => RefusalAsync(() => _site.RecoverAsync(akka => akka.WithRaftCluster(place))),
        ["in a list"] =
            place => RefusalAsync(() => _site.StartAsync(akka => akka.WithRaftCluster(place, _address))),
        ["HOCON"] = place => RefusalAsync(() => ActorSystem.Create("shop", ConfigurationFactory.ParseString(
            $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.raft-cluster.data-directory = {{HoconPath.Quoted(place)}}
            """).WithFallback(Patience.Akka).WithFallback(RaftCluster.DefaultConfiguration())).Terminate()),
    };

    private async Task LeaveAsync(string origin, string journal)
    {
        await (origin switch
        {
            "WithRaftCluster" => _site.DepositAsync(akka => akka.WithRaftCluster(_site[$"{journal}/.."])),
            "restore" => _site.RestoreAsync(journal),
            "import" => new JournalTool("--data", _site[journal]).LinesAsync("import", _site["export"]),
            _ => _site.DepositAsync(akka => akka.WithRaftPersistence(_site[journal])),
        });

        // That release did not record the last offset.
        if (origin == "0.2.0") File.Delete(_site[$"{journal}/snapshots/last-offset"]);
    }
}
