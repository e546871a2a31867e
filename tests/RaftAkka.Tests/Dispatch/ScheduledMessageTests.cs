using Akka.Actor;
using Akka.Actor.Scheduler;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace RaftAkka.Tests.Dispatch;

/// <summary>What an actor gets from Akka's scheduler, and from the one that the template names.</summary>
[Needs(Need.RealTime)]
public sealed class ScheduledMessageTests
{
    [Theory]
    [InlineData("Akka.Actor.HashedWheelTimerScheduler")]
    [InlineData("RaftAkka.Dispatch.ApplicationScheduler, RaftAkka")]
    public async Task Only_the_mailbox_of_a_local_actor_sees_an_envelope(string scheduler)
    {
        var system = ActorSystem.Create("timers", Patience.Akka + $$"""
            akka.scheduler.implementation = "{{scheduler}}"
            noting.mailbox-type = "{{typeof(NotingMailbox).AssemblyQualifiedName}}"
            """);
        var actor = system.ActorOf(Props.Create<Reporter>().WithMailbox("noting"), "actor");
        await actor.Ask<ActorIdentity>(new Identify(null), Patience.Limit);

        Assert.Equal("wrapped, from actor", await SendAsync(actor, new Note(), actor));
        Assert.Equal("wrapped, from deadLetters", await SendAsync(actor, new Note(), ActorRefs.NoSender));
        Assert.Equal("wrapped without influence, from actor", await SendAsync(actor, new QuietNote(), actor));
        var selection = system.ActorSelection(actor.Path);
        Assert.Equal("bare, from actor", await SendAsync(selection, new Note(), actor));

        system.Scheduler.ScheduleTellOnce(TimeSpan.Zero, actor, PoisonPill.Instance, ActorRefs.NoSender);
        await actor.WatchAsync().WaitAsync(Patience.Limit);
        await system.Terminate();

        Task<string> SendAsync(ICanTell receiver, Note note, IActorRef? sender)
        {
            system.Scheduler.ScheduleTellOnce(TimeSpan.Zero, receiver, note, sender);
            return note.Report.Task.WaitAsync(Patience.Limit);
        }
    }

    private class Note
    {
        public string InMailbox { get; set; } = "bare";

        public TaskCompletionSource<string> Report { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class QuietNote : Note, INotInfluenceReceiveTimeout;

    private sealed class Reporter : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Note note) note.Report.SetResult($"{note.InMailbox}, from {Sender.Path.Name}");
        }
    }

    private sealed class NotingMailbox(Akka.Actor.Settings settings, Config config)
        : MailboxType(settings, config), IProducesMessageQueue<NotingQueue>
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new NotingQueue();
    }

    private sealed class NotingQueue : IMessageQueue
    {
        private readonly UnboundedMessageQueue _queue = new();

        public bool HasMessages => _queue.HasMessages;

        public int Count => _queue.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            if (envelope.Message is IScheduledTellMsg { Message: Note note } wrapper)
                note.InMailbox =
                    wrapper is INotInfluenceReceiveTimeout ? "wrapped without influence" : "wrapped";
            _queue.Enqueue(receiver, envelope);
        }

        public bool TryDequeue(out Envelope envelope) => _queue.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _queue.CleanUp(owner, deadletters);
    }
}
