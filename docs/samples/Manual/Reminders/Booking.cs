using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace Manual;

public sealed class Booking : ReceivePersistentActor
{
    private string _state = "new";

    public Booking(string id)
    {
        PersistenceId = $"bookings/{id}";
        var me = Recipient.Entity("bookings", id);
        var expiry = ReminderChange.Schedule(me, "expiry", "release", TimeSpan.FromMinutes(15));

        Command<string>(command =>
        {
            if (command == "hold" && _state == "new") this.Persist("held", [expiry], Apply);
            if (command == "pay" && _state == "held")
                this.Persist("paid", [ReminderChange.Cancel(me, "expiry")], Apply);
        });
        Command<Reminder>(reminder =>
        {
            if (_state == "held") this.Persist("released", [ReminderChange.Acknowledge(reminder)], Apply);
            else reminder.Acknowledge();
        });
        Recover<string>(Apply);
    }

    public override string PersistenceId { get; }

    private void Apply(string change) => _state = change;
}
