using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An entity whose state is its notes. The text of a note says what else happens.</summary>
internal sealed class Notepad : PersistentEntity<string>
{
    public const string Region = "notepads";

    private int _replayed;

    public Notepad(string id) : base($"notepad-{id}", "")
    {
        if (id == "unbuildable") throw new InvalidOperationException("The constructor is broken.");

        Recover<RecoveryCompleted>(_ =>
        {
            if (State.Contains("poison", StringComparison.Ordinal)) throw new FormatException("Poisoned.");
        });
        Command<Note>(note => OnNote(note.Text));
        Command<Pass>(pass => Store(
            "passed", pass.Texts.Select(text => Send(Recipient.Entity(Region, pass.To), text))));
        Command<Plan>(plan => Store("planned", Remind(plan.Text, plan.Delay)));
        Command<Read>(_ => Answer(State));
        Command<CountReplayed>(_ => Answer($"{_replayed}"));
        CommandAsync<ThrowLater>(async _ =>
        {
            await Task.Yield();
            throw new FormatException("Later.");
        });
        Reminded<string>(OnNote);

        void OnNote(string text)
        {
            switch (text)
            {
                case "throw": throw new FormatException("Broken.");
                case "ignore": break;
                case "large event": Store(new string('x', 3_000_000)); break;
                case "large answer": Answer(new string('x', 200_000)); break;
                case "persist": Persist(text, _ => { }); break;
                case "misspelt": Store(text, Send(Recipient.Entity("notpads", id), text)); break;
                case "then throw": StoreAll([text], [], () => OnNote("throw")); break;
                case "then large": StoreAll([text], [], () => OnNote("large event")); break;
                case "tick": Store(text, Remind("tock", TimeSpan.FromMinutes(10))); break;
                case "tock": Store(text, Send(Recipient.Entity(Region, $"{id}-friend"), "heard")); break;
                case "stop":
                    Store(text);
                    Context.Stop(Self);
                    break;
                default: Store(text); break;
            }
        }

        ReminderChange Remind(string text, TimeSpan delay) =>
            ReminderChange.Schedule(Recipient.Entity(Region, id), "plan", text, delay);
    }

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(2, message => (message as Request)?.Id);

    protected override int SnapshotInterval => 5;

    public static Props Create(string id) => Props.Create(() => new Notepad(id));

    protected override string Apply(string state, object stored)
    {
        if (IsRecovering) _replayed++;
        return stored is "unappliable" ? throw new FormatException("Unknown.") : $"{state} {stored}".Trim();
    }

    // The erase comes after the load of the snapshot, and before the first read of events.
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is LoadSnapshotResult { Snapshot: not null } && PersistenceId == "notepad-overtaken")
            RaftPersistence.Get(Context.System).EraseAsync(PersistenceId).Wait();
        return base.AroundReceive(receive, message);
    }

    internal record Request(string Id);

    internal sealed record Note(string Id, string Text) : Request(Id);

    internal sealed record Pass(string Id, string To, string[] Texts) : Request(Id);

    internal sealed record Plan(string Id, string Text, TimeSpan Delay) : Request(Id);

    internal sealed record Read(string Id) : Request(Id);

    internal sealed record CountReplayed(string Id) : Request(Id);

    internal sealed record ThrowLater(string Id) : Request(Id);
}
