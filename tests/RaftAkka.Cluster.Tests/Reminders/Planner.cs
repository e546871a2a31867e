using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>Persists each step with its reminders, and tells a probe what its handlers get.</summary>
internal sealed class Planner : ReceivePersistentActor
{
    private readonly IActorRef _probe;

    public Planner(string id, IActorRef probe, string journal = "")
    {
        (PersistenceId, _probe, JournalPluginId) = (id, probe, journal);
        Recover<Noted>(noted => probe.Tell($"recovered {noted.Text}"));
        Command<Step[]>(steps =>
        {
            foreach (var step in steps)
                this.PersistAll(
                    step.Texts.Split(' ').Select(text => new Noted(text)), step.Changes, OnStored);
        });
        Command<Step>(step => this.PersistAsync(new Noted(step.Texts), step.Changes, OnStored));
    }

    public override string PersistenceId { get; }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        _probe.Tell($"rejected {((Noted)@event).Text}: {cause.GetType().Name}");

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        _probe.Tell($"failed {((Noted)@event).Text}: {cause.GetType().Name}");

    protected override void PreRestart(Exception reason, object message) => _probe.Tell(reason);

    private void OnStored(Noted noted) => _probe.Tell($"stored {noted.Text}");

    internal sealed record Step(string Texts, params ReminderChange[] Changes);

    internal sealed record Noted(string Text);

    internal sealed class Tagger : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged(evt, [$"tag-{((Noted)evt).Text}"]);
    }
}
