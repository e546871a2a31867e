using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.TestKit;

namespace RaftAkka.Tool.Tests;

/// <summary>The verbs <c>lock</c> and <c>elect</c>, with real commands and a server in memory.</summary>
[Needs(Need.RealTime | Need.Processes)]
public sealed class LockVerbTests : IAsyncLifetime
{
    private readonly string _file = Path.GetTempFileName();
    private RaftTestCluster<KeyValueMachine> _cluster = null!;

    private KeyValueClient Store => new(_cluster.Client);

    private string Written => File.ReadAllText(_file).Trim();

    public async Task InitializeAsync() =>
        _cluster = await RaftTestCluster.StartAsync(
            () => new KeyValueMachine(), new RaftTestOptions { Servers = 1, TuneClient = Patience.ForClient });

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        File.Delete(_file);
    }

    [Fact]
    public async Task A_command_runs_after_the_holder_with_its_token_and_decides_the_exit_status()
    {
        await using var other = new Coordinator(Store);
        var hold = await other.Lock("a").AcquireAsync();
        var waiting = RunAsync(["lock", "a", .. Script("echo $RAFTAKKA_TOKEN > $0; exit 7")]);
        await WaitForRevisionAsync(2);
        Assert.Equal((1, ""), ((await RunAsync(["lock", "a", "--no-wait", .. Script("echo ran > $0")])).Status, Written));

        await hold.DisposeAsync();

        Assert.Equal((7, "2"), ((await waiting).Status, Written));
        Assert.Empty(await Store.ListLeasesPageAsync());
    }

    [Fact]
    public async Task A_lost_lock_kills_the_command()
    {
        var running = RunAsync(["lock", "a", "--ttl", "4s", .. Script("trap '' TERM; echo $$ > $0; exec sleep 100")]);
        await _cluster.WaitUntilAsync(() => Written != "", Patience.Limit);

        await Store.RevokeLeaseAsync(Assert.Single(await Store.ListLeasesPageAsync()).Id);

        Assert.Equal(3, (await running).Status);
        Assert.False(Directory.Exists($"/proc/{Written}"));
    }

    [Fact]
    public async Task A_lost_lock_kills_a_process_whose_parent_has_ended()
    {
        var script = Script("orphan=$(sleep 100 > /dev/null & echo $!); echo $orphan > $0; exec sleep 100");
        var running = RunAsync(["lock", "a", "--ttl", "4s", .. script]);
        await _cluster.WaitUntilAsync(() => Written != "", Patience.Limit);

        await Store.RevokeLeaseAsync(Assert.Single(await Store.ListLeasesPageAsync()).Id);

        Assert.Equal(3, (await running).Status);

        // A zombie has no working directory.
        await _cluster.WaitUntilAsync(() => !Directory.Exists($"/proc/{Written}/cwd/"), Patience.Limit);
    }

    [Fact]
    public async Task A_candidate_leads_until_it_is_stopped()
    {
        using var stop = new CancellationTokenSource();
        var candidate = RunAsync(["elect", "a", "--as", "ann"], stop.Token);
        await WaitForRevisionAsync(1);

        Assert.Equal("1\tann\n", (await RunAsync(["elect", "a"])).Out);
        Assert.Equal("""{"found":true,"token":1,"value":"ann"}""", (await RunAsync(["elect", "a", "--json"])).Out.Trim());

        await stop.CancelAsync();
        await candidate;
        Assert.Equal(1, (await RunAsync(["elect", "a"])).Status);
    }

    [Theory]
    [InlineData("lock a --ttl 1ms", "--ttl"), InlineData("lock a -- /missing", "did not start")]
    [InlineData("elect a -- true", "Add --as"), InlineData("elect a --as ann --follow", "Remove --as")]
    public async Task Wrong_usage_is_explained_and_holds_nothing(string line, string advice)
    {
        var called = await RunAsync(line.Split(' '));

        Assert.Equal(2, called.Status);
        Assert.Contains(advice, called.Error, StringComparison.Ordinal);
        Assert.Empty(await Store.ListLeasesPageAsync());
    }

    private string[] Script(string text) => ["--", "sh", "-c", text, _file];

    private async Task WaitForRevisionAsync(long revision) =>
        await Store.WatchAsync(KeyValue.Data.KeyRange.All, revision).FirstAsync().AsTask().WaitAsync(Patience.Limit);

    private Task<Called> RunAsync(string[] line, CancellationToken stop = default) => Task.Run(
        () => new Calling { Cluster = { Store = Store } }.With([line[0], "--seed", "127.0.0.1:4051", .. line[1..]], stop),
        CancellationToken.None).WaitAsync(Patience.Limit, CancellationToken.None);
}
