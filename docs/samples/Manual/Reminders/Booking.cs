using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace Manual.Bookings;

public abstract record BookingCommand(string Id);
public sealed record Hold(string Id, TimeSpan Time) : BookingCommand(Id);
public sealed record GetStatus(string Id) : BookingCommand(Id);

/// <summary>The persistent actor in docs/building/reminders.md and docs/building/testing.md.</summary>
public sealed class Booking : ReceivePersistentActor
{
    public static readonly IMessageExtractor Extractor =
        HashCodeMessageExtractor.Create(30, message => (message as BookingCommand)?.Id);

    private readonly Recipient _recipient;
    private string _status = "free";

    public Booking(string id)
    {
        (PersistenceId, _recipient) = ($"booking-{id}", Recipient.Entity("bookings", id));
        Recover<string>(Apply);
        Command<Hold>(OnHold);
        Command<Reminder>(OnExpiry);
        Command<GetStatus>(_ => Sender.Tell(_status));
    }

    public override string PersistenceId { get; }

    private void OnHold(Hold hold)
    {
        if (_status != "free") Sender.Tell(_status);
        else
            this.Persist("held", [ReminderChange.Schedule(_recipient, "hold", "expire", hold.Time)], held =>
            {
                Apply(held);
                Sender.Tell(_status);
            });
    }

    private void OnExpiry(Reminder reminder)
    {
        if (_status != "held") reminder.Acknowledge();   // A duplicate.
        else this.Persist("expired", [ReminderChange.Acknowledge(reminder)], Apply);
    }

    private void Apply(string status) => _status = status;
}
