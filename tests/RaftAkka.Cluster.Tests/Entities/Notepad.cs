using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A persistent actor whose state is its notes. It saves a snapshot after every fifth.</summary>
internal sealed class Notepad : ReceivePersistentActor
{
    public const string Region = "notepads";

    private readonly string _id;
    private string _notes = "";

    public Notepad(string id)
    {
        _id = id;
        Recover<SnapshotOffer>(offer => _notes = (string)offer.Snapshot);
        Recover<string>(Apply);
        Command<Note>(note => Store(note.Text, []));
        Command<Plan>(plan => Store("planned", [Remind(id, plan.Text, plan.Delay)]));
        Command<Read>(_ => Sender.Tell(_notes));
        Command<Reminder>(OnReminder);
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(2, message => (message as Request)?.Id);

    public override string PersistenceId => $"notepad-{_id}";

    public static Props Create(string id) => Props.Create(() => new Notepad(id));

    private static ReminderChange Remind(string id, string text, TimeSpan delay) =>
        ReminderChange.Schedule(Recipient.Entity(Region, id), text, text, delay);

    private void OnReminder(Reminder reminder)
    {
        var text = (string)reminder.Message;
        ReminderChange[] next = text switch
        {
            "throw" => throw new FormatException("Broken."),
            "tick" => [Remind(_id, "tock", TimeSpan.FromMinutes(10))],
            "tock" => [Remind($"{_id}-friend", "heard", TimeSpan.Zero)],
            _ => [],
        };
        if (text != "ignore") Store(text, [ReminderChange.Acknowledge(reminder), .. next]);
    }

    private void Store(string text, ReminderChange[] changes) => this.Persist(text, changes, stored =>
    {
        Apply(stored);
        if (LastSequenceNr % 5 == 0) SaveSnapshot(_notes);
        Sender.Tell(_notes);
    });

    private void Apply(string text) => _notes = $"{_notes} {text}".Trim();

    internal record Request(string Id);

    internal sealed record Note(string Id, string Text) : Request(Id);

    internal sealed record Plan(string Id, string Text, TimeSpan Delay) : Request(Id);

    internal sealed record Read(string Id) : Request(Id);
}
