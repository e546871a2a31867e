using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Persistence;
using Akka.TestKit;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>Each event fills a page, and a plain actor waits at its first event.</summary>
[Collection(nameof(Notepads))]
public sealed class ReplayWindowTests(Notepads node)
{
    private const int Events = 12;

    private static readonly ConcurrentDictionary<string, Recorder> ReadsById = new();

    private readonly string _id = $"replayed-{Guid.NewGuid():N}";
    private readonly TaskCompletionSource _gate = new();
    private readonly Recorder _reads = new(node.Sys);
    private readonly Recorder _seen = new(node.Sys);

    [Fact]
    public async Task A_replay_waits_for_its_actor_which_sees_only_its_events()
    {
        var actor = await StartWaitingAsync();

        Assert.Equal(ReplayWindow.PagesMax, _reads.Messages.Count);
        _gate.SetResult();

        Assert.Equal(Events, await actor.Ask<int>("count", Patience.Limit));
        Assert.Equal(Events, _seen.Messages.Count);
    }

    [Fact]
    public async Task A_replay_ends_with_its_actor()
    {
        var actor = await StartWaitingAsync();

        ActorAccess.Stop(actor);

        await ActorHistory.OfActor(actor)!.Replay.WaitAsync(Patience.Limit);
        Assert.Equal(ReplayWindow.PagesMax, _reads.Messages.Count);
    }

    [Fact]
    public async Task An_actor_that_restarts_recovers_each_event_once()
    {
        var actor = await StartWaitingAsync();

        ActorAccess.Restart(actor, new InvalidOperationException("A sibling has failed."));
        _gate.SetResult();

        Assert.Equal(Events, await actor.Ask<int>("count", Patience.Limit));
    }

    [Fact]
    public async Task A_very_slow_actor_gets_a_page_before_Akka_misses_an_event()
    {
        var actor = await StartWaitingAsync();
        var timeout = TimeSpan.FromSeconds(3);
        using var window = new ReplayWindow(LocalCell.Of(actor)!.Value, new ActorHistory(_id), timeout);
        var pages =
            Task.WhenAll(Enumerable.Range(0, ReplayWindow.PagesMax).Select(_ => window.AdvanceAsync()));
        Assert.False(pages.IsCompleted);

        ((TestScheduler)node.Sys.Scheduler).Advance(timeout / 2);

        await pages.WaitAsync(Patience.Limit);
        ActorAccess.Stop(actor);
    }

    [Fact]
    public async Task A_probe_gets_the_whole_replay_and_nothing_else()
    {
        await WriteAsync(_id);

        await ReplayToProbeAsync(_id);
    }

    private async Task<IActorRef> StartWaitingAsync()
    {
        await Task.WhenAll(WriteAsync(_id), WriteAsync($"{_id}-other"));
        ReadsById[_id] = _reads;
        var actor = Start(_id);
        await _seen.WaitForAsync(1);
        await _reads.WaitForAsync(ReplayWindow.PagesMax);

        // A replay without a window would go on during this one.
        await ReplayToProbeAsync($"{_id}-other");
        return actor;
    }

    private async Task ReplayToProbeAsync(string id)
    {
        var probe = new Recorder(node.Sys);
        Akka.Persistence.Persistence.Instance.Apply(node.Sys).JournalFor("")
            .Tell(new ReplayMessages(1, long.MaxValue, long.MaxValue, id, probe));
        await probe.WaitForAsync(Events + 1);
        Assert.IsType<RecoverySuccess>(probe.Messages.ElementAt(Events));
    }

    private Task<int> WriteAsync(string id) =>
        Start(id).Ask<int>(new Large(id, new string('x', Page.BytesMax)), Patience.Limit);

    private IActorRef Start(string id) =>
        node.Sys.ActorOf(Props.Create<Reader>(id, _gate.Task, _seen));

    private sealed record Large(string Id, string Text)
    {
        [OnDeserialized]
        internal void OnRead(StreamingContext _) => ReadsById.GetValueOrDefault(Id)?.Tell("read");
    }

    private sealed class Reader : ReceivePersistentActor
    {
        public Reader(string id, Task gate, IActorRef seen)
        {
            PersistenceId = id;
            var count = 0;
            Recover<Large>(_ =>
            {
                if (++count == 1 && !gate.IsCompleted) ActorTaskScheduler.RunTask(() => gate);
                seen.Tell("event");
            });
            Command<Large>(one => PersistAll(Enumerable.Repeat(one, Events), _ =>
            {
                if (++count == Events) Sender.Tell(count);
            }));
            Command<string>(_ => Sender.Tell(count));
            CommandAny(seen.Forward);
        }

        public override string PersistenceId { get; }
    }
}
