using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

public sealed record CheckThread : ICommand<bool>;

public sealed record ThreadChecked;

public sealed record OnSocketThread(bool HasApplied);

/// <summary>Two instances with RaftAkka's transport, of which only the first has a server.</summary>
public sealed class HandlerThreadTests : InstancesTest
{
    [Fact]
    public async Task Neither_a_handler_nor_a_region_of_the_application_runs_on_the_thread_of_a_socket()
    {
        UseRaftTransport = true;
        var instances = await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => StartAsync(
            services => services.AddAggregate<ThreadCheck>("check", Patient))));
        await AwaitMembersAsync(instances[0], 2);
        var extractor = new Extractor();
        var regions = await Task.WhenAll(instances.Select(one => ClusterSharding.Get(one.System).StartAsync(
            "orders", Props.Create<Echo>(), ClusterShardingSettings.Create(one.System), extractor)));

        for (var n = 0; n < 40; n++)
        {
            var (at, id) = (n % 2, $"id{n / 2 % 5}");
            Assert.False(await instances[at].ClientOf<ThreadCheck>().ExecuteAsync(id, new CheckThread()));
            await regions[at].Ask(id, Patience.Limit);
        }

        Assert.DoesNotContain(false, extractor.WasOnPool);
    }

    private sealed class ThreadCheck : Aggregate<OnSocketThread>
    {
        public ThreadCheck()
            : base(new(HasApplied: false)) => Handle<CheckThread, bool>((_, _) =>
        {
            var hasDecided = SocketThreads.IsCurrent;
            return Store(new ThreadChecked()).ThenAnswer(after => hasDecided || after.HasApplied);
        });

        protected override OnSocketThread Apply(OnSocketThread state, object stored) =>
            SocketThreads.IsCurrent ? new(HasApplied: true) : state;
    }

    private sealed class Extractor() : HashCodeMessageExtractor(4)
    {
        public ConcurrentBag<bool> WasOnPool { get; } = [];

        public override string? EntityId(object message)
        {
            WasOnPool.Add(Thread.CurrentThread.IsThreadPoolThread);
            return message as string;
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
