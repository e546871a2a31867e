using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

internal sealed record Book(string Guest) : ICommand<int>;

internal sealed record BookLater(string Guest) : ICommand;

internal sealed record Pass(string Region, string Id, string Guest) : ICommand;

internal sealed record Block : ICommand;

internal sealed record Trim;

internal sealed record GetGuests : IQuery<IReadOnlyList<string>>;

internal sealed record Arrival(string Guest);

internal sealed record SeatBooked(string Guest);

internal sealed record Seats(ImmutableList<string> Guests)
{
    public Seats With(object stored) => new(Guests.Add(((SeatBooked)stored).Guest));
}

internal sealed class SeatTagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => new Tagged(evt, [$"guest-{((SeatBooked)evt).Guest}"]);
}

/// <summary>Lets a handler block its thread until the test releases it.</summary>
internal sealed class Turnstile
{
    public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Released { get; } = new();
}

internal sealed class Course : Aggregate<Seats>
{
    public const string Unwelcome = "eve";

    public Course(Turnstile turnstile)
        : base(new Seats([]))
    {
        Handle<Book, int>((seats, book) => seats.Guests.Contains(book.Guest)
            ? Refuse("booked", $"{book.Guest} has a seat.")
            : Store(new SeatBooked(book.Guest)).ThenAnswer(after => after.Guests.Count));
        Handle<BookLater>(
            (_, book) => ScheduleReminder("later", new Arrival(book.Guest), TimeSpan.FromDays(1)));
        Handle<Pass>((_, pass) => Send(Recipient.Entity(pass.Region, pass.Id), new Arrival(pass.Guest)));
        Handle<Block>((_, _) =>
        {
            turnstile.Entered.SetResult();
            turnstile.Released.Task.Wait();
            return NoChanges;
        });
        HandleQuery<GetGuests, IReadOnlyList<string>>((seats, _) => [.. seats.Guests]);
        HandleMessage<Arrival>((_, arrival) => arrival.Guest == Unwelcome
            ? throw new IOException("No mail.")
            : Store(new SeatBooked(arrival.Guest)));
    }

    protected override Seats Apply(Seats state, object stored) => state.With(stored);
}

/// <summary>The actor that a <see cref="Course"/> takes over, or exchanges messages with.</summary>
internal sealed class Lesson : ReceivePersistentActor
{
    public const string Region = "lessons";

    private Seats _seats = new([]);

    public Lesson(string id)
    {
        PersistenceId = $"lesson-{id}";
        Recover<SnapshotOffer>(offer => _seats = (Seats)offer.Snapshot);
        Recover<SeatBooked>(booked => _seats = _seats.With(booked));
        Command<Book>(book => Store(book.Guest));
        Command<BookLater>(book => Store(
            "waiting",
            ReminderChange.Schedule(
                Recipient.Entity(Region, id), "later", new Arrival(book.Guest), TimeSpan.FromDays(1))));
        Command<Reminder>(reminder => Store(
            ((Arrival)reminder.Message).Guest,
            ReminderChange.Acknowledge(reminder),
            ReminderChange.Schedule(
                Recipient.Entity("course", id), $"{reminder.Id}", reminder.Message, TimeSpan.Zero)));

        IActorRef? trimmer = null;
        Command<Trim>(_ =>
        {
            trimmer = Sender;
            SaveSnapshot(_seats);
        });
        Command<SaveSnapshotSuccess>(saved => DeleteMessages(saved.Metadata.SequenceNr));
        Command<DeleteMessagesSuccess>(_ => trimmer!.Tell("trimmed", Self));
    }

    public override string PersistenceId { get; }

    private void Store(string guest, params ReminderChange[] changes) =>
        this.Persist(new SeatBooked(guest), changes, booked => Sender.Tell(_seats = _seats.With(booked)));
}
