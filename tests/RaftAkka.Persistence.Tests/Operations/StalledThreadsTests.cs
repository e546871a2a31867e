using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit.Checks;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>
/// Three servers of a journal and a client share the threads of the sockets. The tests run alone, because
/// those threads only run work that may block while the pool is idle.
/// </summary>
[Collection(nameof(StalledThreadsTests))]
[CollectionDefinition(nameof(StalledThreadsTests), DisableParallelization = true)]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class StalledThreadsTests : IAsyncLifetime, IDisposable
{
    private const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }\n";

    // All but the first are conflicts, which also end a batch.
    private static readonly byte[] Write = DirectJournal.WriteOf("order-1", known: 0, (1, 10, [])).Encode();

    private readonly TempFolder _folder = new();
    private readonly List<ActorSystem> _systems = [];
    private readonly TaskCompletionSource _end = new();

    private readonly MemberAddress[] _members =
        [.. FreePorts.Find(3).Select((port, n) => new MemberAddress(new($"n{n}"), $"127.0.0.1:{port}"))];

    [TheoryOn(Systems.Linux)]
    [InlineData(NodeMachine.Dispatcher), InlineData("")]
    public async Task A_stalled_continuation_and_a_stalled_write_to_RocksDB_cause_no_election(
        string dispatcher)
    {
        var writes = _members.ToDictionary(one => one.Server, one => StartServer(one, dispatcher));
        _systems.Add(ActorSystem.Create("application", Quiet));
        var seeds = string.Join(", ", _members.Select(member => $"\"{member.Address}\""));
        using var client = RaftClient.StartBeside(
            _systems[^1], $$"""raft { cluster-id = demo, client.seeds = [{{seeds}}], {{Patience.Calls}} }""");
        await client.ExecuteAsync(Write);
        var before = await client.StatusAsync(Patience.Limit);

        var (continuation, write) = (new Stall(_end.Task), writes[before.Leader!.Value]);
        await continuation.CatchAsync(async () =>
        {
            await client.ExecuteAsync(Write).ConfigureAwait(false);
            continuation.OnPass();
        });
        await write.CatchAsync(() => client.ExecuteAsync(Write));

        // Each follower's election timeout passes.
        var stalled = Stopwatch.StartNew();
        await Within.Eventually(
            "the stall has lasted", () => client.StatusAsync(Patience.Limit), status =>
            {
                Assert.Equal((before.Leader, before.Term), (status.Leader, status.Term));
                Assert.True(status.HasQuorum);
                return stalled.Elapsed > 1.5 * Patience.ElectionTimeout;
            });

        _end.SetResult();
        await client.ExecuteAsync(Write);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _end.TrySetResult();
        return Task.WhenAll(_systems.Select(system => system.Terminate()));
    }

    public void Dispose() => _folder.Dispose();

    private Stall StartServer(MemberAddress member, string dispatcher)
    {
        var config = ConfigurationFactory.ParseString($$"""
            {{Quiet}}
            {{dispatcher}}
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{member.Address.Split(':')[1]}} }
            """);
        var settings = new RaftNodeSettings
        {
            Cluster = new("demo"),
            Server = member.Server,
            Members = _members,
            DataDirectory = _folder[member.Server.Value],
            ElectionTimeoutMin = Patience.ElectionTimeout,
            ElectionTimeoutMax = 1.25 * Patience.ElectionTimeout,
        };
        var stall = new Stall(_end.Task);
        _systems.Add(ActorSystem.Create("raftakka", config.WithFallback(ReferenceConfig.Node)));
        _systems[^1].ActorOf(RaftNode.Props(settings, () => new StallingJournal(stall)), "raft");
        return stall;
    }

    /// <summary>Holds the first thread of the sockets that passes during <see cref="CatchAsync"/>.</summary>
    private sealed class Stall(Task end)
    {
        private readonly TaskCompletionSource _caught =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        private volatile bool _isSet;

        public async Task CatchAsync(Func<Task> attempt)
        {
            _isSet = true;
            await Within.Eventually(
                "a thread of the sockets stalls", () => Task.WhenAny(attempt(), _caught.Task),
                _ => _caught.Task.IsCompleted);
        }

        public void OnPass()
        {
            if (_isSet && SocketThreads.IsCurrent && _caught.TrySetResult()) end.Wait();
        }
    }

    // The journal writes to RocksDB at the end of a batch, when it has already sent its answers.
    private sealed class StallingJournal(Stall stall) : MachineDecorator(new JournalMachine())
    {
        public override void EndBatch(EntryId last)
        {
            stall.OnPass();
            base.EndBatch(last);
        }
    }
}
