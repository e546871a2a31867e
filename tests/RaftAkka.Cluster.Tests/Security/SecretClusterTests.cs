using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Cluster.Groups;
using RaftAkka.Cluster.Tests.Aggregates.Hosted;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Network;
using RaftAkka.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Security;

/// <summary>Several instances with aggregates and a secret.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SecretClusterTests : IAsyncLifetime, IDisposable
{
    private const int InstancesMax = 5;

    private readonly TempFolder _folder = new();
    private readonly AggregateApplication?[] _instances = new AggregateApplication?[InstancesMax];
    private readonly List<TcpForwarder> _forwarders = [];
    private readonly int[][] _ports = [.. FreePorts.Find(4 * InstancesMax).Chunk(4)];
    private bool _isForwarded;
    private int _servers = 3;
    private int _bookings;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(Enumerable.Range(0, InstancesMax).Select(StopAsync));

    public void Dispose()
    {
        _forwarders.ForEach(forwarder => forwarder.Dispose());
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_capture_of_either_port_shows_a_commands_text_only_without_a_secret(bool hasSecret)
    {
        var (ofRaft, ofAkka) = (CaptureAt(port: 0), CaptureAt(port: 2));
        await StartThreeAsync(hasSecret ? ClusterSecret.NewText() : null);

        // An aggregate has one home, so two of these commands cross Akka's port. All events cross Raft's.
        foreach (var (number, instance) in _instances[..3].Index())
            await instance!.ClientOf<Course>().ExecuteAsync("yoga", new Book($"Alice Miller {number}"));

        Assert.All([ofRaft, ofAkka], capture =>
        {
            var streams =
                capture.Select(chunks => Encoding.Latin1.GetString([.. chunks.SelectMany(one => one)]));
            Assert.NotEmpty(string.Concat(streams));
            Assert.Equal(
                !hasSecret, streams.Any(text => text.Contains("Alice Miller", StringComparison.Ordinal)));
        });
    }

    [Fact]
    public async Task The_secret_is_rotated_under_load_and_the_cluster_grows_to_five()
    {
        var (old, next) = (ClusterSecret.NewText(), ClusterSecret.NewText());
        await StartThreeAsync(old);

        foreach (var secrets in (string[])[$"{old},{next}", $"{next},{old}", next])
            for (var number = 0; number < 3; number++)
                await UnderLoadAsync(
                    [(number + 1) % 3, (number + 2) % 3], () => RestartAsync(number, secrets));

        // The second client trusts the instances, so only their own check can stop it.
        await AwaitRefusalsAsync(old, "it has another secret");
        await AwaitRefusalsAsync($"{old},{next}", "It may not trust the secret");

        _servers = 5;
        await UnderLoadAsync([0, 1, 2], async () =>
        {
            await Task.WhenAll(StartAsync(3, next), StartAsync(4, next));
            await AwaitMembersAsync(5);
            await AwaitVotersAsync(5);
        });

        var courses = _instances[4]!.ClientOf<Course>();
        var guests = await Task.WhenAll(
            Enumerable.Range(0, 12).Select(course => courses.QueryAsync($"{course}", new GetGuests())));
        Assert.Equal(_bookings, guests.Sum(list => list.Count));
    }

    [Fact]
    public async Task No_span_of_a_served_or_a_refused_call_has_a_secret()
    {
        var (secret, wrong, trace) =
            (ClusterSecret.NewText(), ClusterSecret.NewText(), ActivityTraceId.CreateRandom());
        _servers = 1;
        await StartAsync(0, secret);
        using var stranger = StartClient(wrong);
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = _ => true,
            Sample = (ref span) => span.Parent.TraceId == trace
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);

        using (new Activity("http").SetParentId(trace, default, ActivityTraceFlags.Recorded).Start())
        {
            await _instances[0]!.ClientOf<Course>().ExecuteAsync("yoga", new Book("ann"));
            await Assert.ThrowsAsync<QueryFailedException>(
                () => new KeyValueClient(stranger).GetAsync("key", TimeSpan.FromMilliseconds(500)));
        }

        await Within.Eventually(
            "both calls have spans",
            () => spans.Any(span => span.DisplayName == "course Book")
                && spans.Any(span => span.Status == ActivityStatusCode.Error));
        var texts = spans.Select(span =>
            $"{span.DisplayName} {span.StatusDescription} {span.TraceStateString} "
            + string.Concat(span.Baggage)
            + string.Concat(span.TagObjects.Concat(span.Events.SelectMany(one => one.Tags))));
        Assert.DoesNotMatch($"{secret[10..42]}|{wrong[10..42]}", string.Concat(texts));
    }

    private RaftClient StartClient(string secrets) => RaftClient.StartBeside(_instances[0]!.System, $$"""
        raft { cluster-id = studio, group = {{ClusterPlan.StoreGroup}}, secret = "{{secrets}}" }
        raft.client.seeds = [{{string.Concat(_ports[.._servers].Select(own => $"\"127.0.0.1:{own[0]}\","))}}]
        """);

    private async Task AwaitRefusalsAsync(string secrets, string reason)
    {
        using var client = StartClient(secrets);
        await Within.Eventually(
            $"each server refuses: {reason}", () => client.StatusAsync(TimeSpan.FromMilliseconds(100)),
            status => status.Servers.Count(
                one => one.Problem?.Contains(reason, StringComparison.Ordinal) is true) == _servers);
    }

    // The first failed call fails the test. A load balancer would spare the instance that restarts, too.
    private async Task UnderLoadAsync(int[] serving, Func<Task> change)
    {
        var changing = Task.Run(change);
        await Task.WhenAll([changing, .. serving.Select(BookAsync)]);

        async Task BookAsync(int number)
        {
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
            do
            {
                var booking = Interlocked.Increment(ref _bookings);
                await _instances[number]!.ClientOf<Course>().ExecuteAsync(
                    $"{booking % 12}", new Book($"{booking}"));
            }
            while (!changing.IsCompleted && await pace.WaitForNextTickAsync());
        }
    }

    private ConcurrentBag<ConcurrentQueue<byte[]>> CaptureAt(int port)
    {
        var capture = new ConcurrentBag<ConcurrentQueue<byte[]>>();
        _forwarders.AddRange(_ports[..3].Select(
            own => new TcpForwarder(IPAddress.Loopback, own[port], own[port + 1]) { Capture = capture }));
        _isForwarded = true;
        return capture;
    }

    private async Task StartThreeAsync(string? secret)
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(number => StartAsync(number, secret)));
        await AwaitMembersAsync(3);
    }

    private async Task RestartAsync(int number, string secrets)
    {
        await StopAsync(number);
        await StartAsync(number, secrets);
        await AwaitMembersAsync(3);
    }

    private Task AwaitMembersAsync(int count) => Within.Eventually(
        $"each instance sees {count} members up",
        () => _instances[..count].All(one => Akka.Cluster.Cluster.Get(one!.System).State.Members
            .Count(member => member.Status == Akka.Cluster.MemberStatus.Up) == count));

    private async Task AwaitVotersAsync(int count)
    {
        var system = _instances[0]!.System;
        var (journal, store) = (RaftPersistence.Get(system).GetClient(), RaftCluster.Get(system).StoreClient);
        foreach (var group in new[] { journal, store })
            await Within.Eventually(
                $"a group has {count} voters", () => group.StatusAsync(),
                status => status.Servers.Count(one => one is { IsVoter: true, IsReachable: true }) == count);
    }

    private async Task StartAsync(int number, string? secret)
    {
        var (own, behind) = (_ports[number], _isForwarded ? 1 : 0);
        var forwarded = $"akka.remote.dot-netty.tcp {{ public-port = {own[2]}, port = {own[3]} }}";
        var hocon = $$"""
            akka.raft-cluster.election-timeout { min = 1 s, max = 1500 ms }   # As in the template.
            akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
            akka.cluster.periodic-tasks-initial-delay = 100 ms
            akka.remote.retry-gate-closed-for = 200 ms
            akka.cluster.sharding.retry-interval = 200 ms
            akka.cluster.singleton.hand-over-retry-interval = 200 ms
            {{(_isForwarded ? forwarded : "")}}
            """;
        _instances[number] = await Task.Run(() => AggregateApplication.StartAsync(
            options =>
            {
                (options.DataDirectory, options.Secret) = (_folder[$"{number}"], secret);
                (options.Address, options.Listen) = ($"127.0.0.1:{own[0]}", $"127.0.0.1:{own[behind]}");
                options.Servers.Add(
                    string.Join(',', _ports[.._servers].Select(ports => $"127.0.0.1:{ports[0]}")));
            },
            services => services.AddSingleton<Turnstile>()
                .AddAggregate<Course>("course", options => options.CallTimeout = Patience.Limit),
            akka => akka.AddHocon(hocon, HoconAddMode.Prepend)));
    }

    private async Task StopAsync(int number)
    {
        if (Interlocked.Exchange(ref _instances[number], null) is { } instance) await instance.DisposeAsync();
    }
}
