using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.TestKit.Local;

namespace RaftAkka.TestKit;

/// <summary>Starts clusters in memory, for tests of state machines and of the code that uses them.</summary>
public static class RaftTestCluster
{
    /// <summary>Starts a cluster, and waits until it has a leader.</summary>
    /// <param name="stateMachine">Creates a new, empty state machine.</param>
    /// <param name="options">The options; null for three servers.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number of servers is not 1 to 5.</exception>
    /// <exception cref="RaftConfigurationException">The settings are invalid; the message lists the mistakes.</exception>
    /// <exception cref="TimeoutException">There was no leader after 30 s; the message has the state of each server.</exception>
    public static async Task<RaftTestCluster<TMachine>> StartAsync<TMachine>(
        Func<TMachine> stateMachine, RaftTestOptions? options = null)
        where TMachine : class, IStateMachine
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        var cluster = new RaftTestCluster<TMachine>(stateMachine, options ?? new RaftTestOptions());
        try
        {
            foreach (var server in cluster.Servers) server.Start();
            await cluster.WaitForLeaderAsync().ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}

/// <summary>
/// One to five real servers with a state machine each, and a client, in one process: with disks in memory, and without
/// sockets. Use it from one thread at a time, except for <see cref="Client"/>.
/// </summary>
/// <typeparam name="TMachine">The type of the state machine.</typeparam>
public sealed class RaftTestCluster<TMachine> : IAsyncDisposable
    where TMachine : class, IStateMachine
{
    private const int ServersMax = 5;

    private static readonly ClusterId Cluster = new("test");

    // Only failing tests wait that long, and others may run on a busy machine.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(5);

    private readonly Endpoint _client;
    private readonly LocalNetwork _network;
    private readonly FailureWatch _failures;

    internal RaftTestCluster(Func<TMachine> newMachine, RaftTestOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Servers, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Servers, ServersMax);
        MemberAddress[] members =
        [
            .. Enumerable.Range(1, options.Servers).Select(number => new MemberAddress(new ServerId($"n{number}"), $"n{number}:4053")),
        ];
        var settings = members.Select(member => SettingsOf(member.Server, members, options)).ToArray();

        Action<string>? log = options.Log is { } write ? new TestLog(write).Write : null;
        _client = new Endpoint("client:4053", TestSystem.Create(log));
        _network = new LocalNetwork(_client);
        Servers = [.. settings.Select(server => new RaftTestServer<TMachine>(_network, server, newMachine, log))];
        var client = new RaftClientSettings
        {
            Cluster = Cluster, Group = ServerRun.Group, Seeds = [.. members.Select(member => member.Address)],
            Timeout = DefaultTimeout, ServerTimeout = settings[0].ElectionTimeoutMax,
        };
        Client = RaftClient.Start(
            _client.System, options.TuneClient?.Invoke(client) ?? client, address => new LocalSessions(_network, _client, address));
        _failures = new FailureWatch(Client, () => [.. Servers.Select(server => server.Run)]);
    }

    /// <summary>The servers: n1, n2 and so on.</summary>
    public IReadOnlyList<RaftTestServer<TMachine>> Servers { get; }

    /// <summary>
    /// A client of the cluster, for example for a <see cref="Typed.StateMachineClient{TCommand, TResult}"/>. It reaches all
    /// servers, also across partitions. Its calls last 30 s at most. If a server has failed, and too few
    /// still run to answer a call, it ends after 2 s. Its inner exception is that server's failure.
    /// </summary>
    public RaftClient Client { get; }

    /// <summary>The server with an id, such as <c>n1</c>.</summary>
    /// <exception cref="KeyNotFoundException">There is no such server.</exception>
    public RaftTestServer<TMachine> this[string id] => Servers.FirstOrDefault(server => server.Id.Value == id)
        ?? throw new KeyNotFoundException($"The cluster has no server {id}. It has {string.Join(", ", Servers)}.");

    /// <summary>
    /// Cuts the connections between these servers and all others, until <see cref="Heal"/>. Each call makes another partition,
    /// and the servers leave their former one. The client still reaches all servers.
    /// </summary>
    /// <param name="servers">The servers, which still reach each other.</param>
    public void Partition(params RaftTestServer<TMachine>[] servers)
    {
        ArgumentNullException.ThrowIfNull(servers);
        _network.Separate(servers.Select(server => server.Address));
    }

    /// <summary>Restores the connections between all servers.</summary>
    public void Heal() => _network.Heal();

    /// <summary>Waits until a server leads, and a majority is connected to it and follows it.</summary>
    /// <param name="timeout">How long to wait. Default 30 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The leader.</returns>
    /// <exception cref="TimeoutException">There was none in time; the message has the state of each server.</exception>
    /// <exception cref="InvalidOperationException">A server has failed; the inner exception says why.</exception>
    public async Task<RaftTestServer<TMachine>> WaitForLeaderAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        RaftTestServer<TMachine>? leader = null;
        await WaitAsync(
            "no server leads",
            () =>
            {
                ThrowIfFailed();
                leader = Servers.FirstOrDefault(IsLeader);
                return Task.FromResult(leader is not null);
            },
            timeout, cancellationToken).ConfigureAwait(false);
        return leader!;
    }

    /// <summary>
    /// Waits until every running server has applied every command that was acknowledged before the call. So their state
    /// machines are equal, unless there are newer commands.
    /// </summary>
    /// <param name="timeout">How long to wait. Default 30 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">
    /// They had not in time, for example because a partition separates one from the leader; the message has the state of each
    /// server.
    /// </exception>
    /// <exception cref="InvalidOperationException">A server has failed; the inner exception says why.</exception>
    public async Task WaitForReplicationAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        foreach (var server in Servers)
            await WaitAsync(
                $"{server} has not applied all commands",
                () =>
                {
                    ThrowIfFailed();
                    return server.Run?.CatchUpAsync(cancellationToken) ?? Task.FromResult(true);
                },
                timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until a condition of the test holds. It is checked every 5 ms.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="timeout">How long to wait. Default 30 s.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">It did not hold in time; the message has the state of each server.</exception>
    public Task WaitUntilAsync(
        Func<bool> condition, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(condition);
        return WaitAsync("the condition does not hold", () => Task.FromResult(condition()), timeout, cancellationToken);
    }

    /// <summary>Stops the client and all servers. Nothing of the cluster remains.</summary>
    public async ValueTask DisposeAsync()
    {
        _failures.Dispose();
        await Client.StopAsync().ConfigureAwait(false);
        foreach (var server in Servers) server.Kill();
        var ends = Task.WhenAll(Servers.Select(server => server.Ended).Append(_client.System.Terminate()));
        try
        {
            await ends.WaitAsync(StopTimeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A state machine that never returns keeps its thread, but not the test.
        }
    }

    private static RaftNodeSettings SettingsOf(ServerId server, MemberAddress[] members, RaftTestOptions options)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = Cluster,
            Server = server,
            Members = members,
            DataDirectory = $"memory of {server}",
            ElectionTimeoutMin = TimeSpan.FromMilliseconds(150),
            ElectionTimeoutMax = TimeSpan.FromMilliseconds(300),
            HeartbeatInterval = TimeSpan.FromMilliseconds(30),
            SegmentBytes = 256 * 1024,
            SnapshotEveryEntries = 100,
            SnapshotKeepEntries = 10,
        };
        settings = (options.Tune?.Invoke(settings) ?? settings) with
        {
            Cluster = Cluster, Group = ServerRun.Group, Server = server, Members = members,
        };
        settings.Validate();
        return settings;
    }

    // A leader that was cut off believes for a while that it leads, and so do those that followed it.
    private bool IsLeader(RaftTestServer<TMachine> server) =>
        server is { IsRunning: true, Run.View: { IsLeader: true } view }
        && Servers.Count(other => other is { IsRunning: true, Run.View: { } seen } && seen.Term == view.Term && seen.Leader == server.Id
            && _network.AreConnected(server.Address, other.Address)) > Servers.Count / 2;

    private void ThrowIfFailed()
    {
        if (FirstFailure() is { } failure) throw new InvalidOperationException(failure.Facts, failure.Cause);
    }

    private ServerFailure? FirstFailure() =>
        Servers.Select(server => server.Run?.Failure).FirstOrDefault(failure => failure is not null);

    private async Task WaitAsync(
        string otherwise, Func<Task<bool>> holds, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var (limit, start) = (timeout ?? DefaultTimeout, TimeProvider.System.GetTimestamp());
        using var timer = new PeriodicTimer(LookInterval);
        while (true)
        {
            if (await holds().ConfigureAwait(false)) return;
            if (limit != Timeout.InfiniteTimeSpan && TimeProvider.System.GetElapsedTime(start) > limit)
                throw new TimeoutException(
                    $"After {limit.TotalSeconds:0.###} s, {otherwise}. {string.Join("; ", Servers.Select(Describe))}.",
                    FirstFailure()?.Cause);

            await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private string Describe(RaftTestServer<TMachine> server)
    {
        if (server.Failure is { } failure) return $"{server} has failed: {failure.Message}";
        if (server.Run is not { } run) return $"{server} was killed";

        var cut = Servers.Where(other => !_network.AreConnected(server.Address, other.Address)).ToList();
        var state = run.View switch
        {
            { IsLeader: true } view => $"leads term {view.Term}",
            { Leader: { } leader } view => $"follows {leader} in term {view.Term}",
            _ => "knows no leader",
        };
        return $"{server} {state}" + (cut.Count > 0 ? $", cut off from {string.Join(" and ", cut)}" : "");
    }
}
