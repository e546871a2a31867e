using RaftAkka.KeyValue;

namespace RaftAkka.Tool.Tests;

public sealed class LeaseVerbTests
{
    private readonly Calling _call = new();
    private readonly MachineClient _client = new();
    private readonly string _lease;

    public LeaseVerbTests()
    {
        _call.Cluster.Store = new KeyValueClient(_client);
        _lease = Run("lease", "grant", "2m").Out.TrimEnd();
        Run("put", "b", "1", "--lease", _lease);
        Run("put", "a", "1", "--lease", _lease);
        _client.Machine.Tick(TimeSpan.Zero, default);
        _client.Machine.Tick(TimeSpan.FromSeconds(20), default);
    }

    [Fact]
    public void A_lease_is_shown_with_its_keys_and_its_remaining_time()
    {
        var shown = Run("lease", "show", _lease);

        Assert.Equal(("a\nb\n", $"lease {_lease}: 100s of 120s left\n"), (shown.Out, shown.Error));
        Assert.Equal(
            $$"""{"lease":"{{_lease}}","ttlSeconds":120,"remainingSeconds":100,"keyCount":2,"keys":[{"key":"a"},{"key":"b"}]}""" + "\n",
            Run("lease", "show", _lease, "--json").Out);
        Assert.Contains(_lease, Run("txn", "--if", $"lease a = {_lease}", "--then", "get a", "--json").Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_renewal_restarts_the_time()
    {
        Assert.Equal(0, Run("lease", "renew", _lease).Status);

        Assert.Equal($"LEASE             TTL   LEFT  KEYS\n{_lease}  120s  120s  2\n", Run("lease", "list").Out);
        Assert.Equal("{\"leases\":[]}\n", Run("lease", "list", "--prefix", "other/", "--json").Out);
    }

    [Fact]
    public void A_stopped_keeper_leaves_the_lease_to_expire()
    {
        Assert.Equal(0, _call.With(["lease", "keep", _lease, "--seed", "h:1"], new CancellationToken(canceled: true)).Status);

        Assert.Equal($"lease {_lease}: 120s of 120s left\n", Run("lease", "show", _lease).Error);
    }

    [Theory]
    [InlineData("lease renew"), InlineData("lease keep"), InlineData("lease show"), InlineData("lease revoke")]
    [InlineData("put k v --lease")]
    public void A_revoked_lease_is_a_definite_failure(string command)
    {
        Assert.Equal("ok, revision 3\n", Run("lease", "revoke", _lease).Error);

        Assert.Equal(1, Run([.. command.Split(' '), _lease]).Status);
    }

    [Theory]
    [InlineData("lease grant"), InlineData("lease grant 99ms"), InlineData("lease show"), InlineData("lease show xyz")]
    [InlineData("put k v --lease 0")]
    public void A_missing_or_invalid_argument_is_wrong_usage(string command) => Assert.Equal(2, Run(command.Split(' ')).Status);

    private Called Run(params string[] arguments) => _call.With([.. arguments, "--seed", "h:1"]);

    internal sealed class MachineClient : IRaftClient
    {
        public KeyValueMachine Machine { get; } = new();

        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
            Task.FromResult(Machine.Apply(new CommittedCommand(default, default, default, command)));

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            Task.FromResult(Machine.Query(query));

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken = default) =>
            QueryAsync(query, consistency, null, cancellationToken);
    }
}
