using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.TestKit.TestActors;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Tests.Entities;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>An actor system with the formation's defaults, behind a <see cref="Doorway"/>.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class LinkEnd : IAsyncDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Recorder _events;

    public LinkEnd(Doorway door, string settings)
    {
        System = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            {{Patience.Akka}}
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.remote {
              dot-netty.tcp { hostname = 127.0.0.1, port = {{door.Target}}, public-port = {{door.Port}} }
              retry-gate-closed-for = 50 ms
              resend-interval = 200 ms
              watch-failure-detector.acceptable-heartbeat-pause = 1 h
            }
            {{settings}}
            """).WithFallback(RaftFormation.DefaultConfiguration()));
        System.EventStream.Subscribe(_events = new Recorder(System), typeof(RemotingLifecycleEvent));
        door.From(Dial.Passes);
    }

    public ActorSystem System { get; }

    public int FailedDials => _events.Messages.OfType<AssociationErrorEvent>().Count();

    public bool HasQuarantined => _events.Messages.OfType<QuarantinedEvent>().Any();

    private Address Address => ((ExtendedActorSystem)System).Provider.DefaultAddress;

    public IActorRef Spawn() => System.ActorOf(BlackHoleActor.Props);

    /// <summary>This end's reference to an actor of the other one. It sends no message.</summary>
    public IActorRef RefOf(LinkEnd other, IActorRef actor) => ((ExtendedActorSystem)System).Provider
        .ResolveActorRef(actor.Path.ToSerializationFormatWithAddress(other.Address));

    /// <summary>Returns when Akka has the watch. The inner task ends with the <c>Terminated</c>.</summary>
    public async Task<Task> WatchAsync(LinkEnd other, IActorRef actor)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await System.ActorOf(Props.Create<Watcher>(RefOf(other, actor), ended))
            .Ask<ActorIdentity>(new Identify(null), Patience.Limit);
        return ended.Task.WaitAsync(Patience.Limit);
    }

    public async Task<bool> ReachesAsync(LinkEnd other)
    {
        Task answer = System.ActorSelection($"{other.Address}/user").ResolveOne(AnswerTimeout);
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.IsCompletedSuccessfully;
    }

    /// <summary>Watches and stops three actors of the other end, one after the other.</summary>
    public async Task SeeActorsEndAsync(LinkEnd other)
    {
        await Within.Eventually("the link works", () => ReachesAsync(other), reaches => reaches);
        for (var round = 0; round < 3; round++)
        {
            var actor = other.Spawn();
            var ended = await WatchAsync(other, actor);
            other.System.Stop(actor);
            await ended;
        }
    }

    public async ValueTask DisposeAsync() => await System.Terminate();

    private sealed class Watcher(IActorRef watched, TaskCompletionSource ended) : UntypedActor
    {
        protected override void PreStart() => Context.Watch(watched);

        protected override void OnReceive(object message)
        {
            if (message is Terminated) ended.SetResult();
        }
    }
}
