using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>The rounds of an application that uses every feature of the journal at once.</summary>
/// <param name="system">Only for its serializers.</param>
/// <param name="cluster">Takes the promises.</param>
/// <param name="model">What the journal has acknowledged.</param>
internal sealed class JournalUsers(
    ExtendedActorSystem system, SimulatedCluster<RestorableJournal> cluster, JournalModel model)
{
    public static readonly string[] Ids = ["actor-a", "actor-b"];

    private const string Queue = "mailer";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Payloads _payloads = new(system, null);
    private int _words;

    public static string[] WordsIn(byte[] snapshot) =>
        Encoding.UTF8.GetString(snapshot).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Whether some writes have a command id. The first one also ends the old rules.</summary>
    public bool UsesCommandIds { get; init; }

    /// <summary>An actor starts, although its predecessor may still run on another node.</summary>
    public async Task RunActorAsync(SimulatedUser user)
    {
        var id = user.Pick(Ids);
        var actor = new SimulatedEntity(user, id, _payloads);
        try
        {
            await RecoverAsync(user, actor, id);
            for (var steps = user.Random.Next(1, 6); steps > 0; steps--) await StepAsync(user, actor);
        }
        catch (Exception e) when (e is WriterConflictException or EventsLostException
            or InvalidOperationException or TimeoutException)
        {
            model.Count(e.GetType().Name);   // Akka stops the actor.
        }
    }

    public static async Task OperateAsync(SimulatedUser user)
    {
        await user.DelayAsync(2 * user.Random.NextDouble() * Second, user.Stopping);
        if (user.Random.Next(3) == 0)
            await new JournalClient(user.Client).EraseAsync(Encoding.UTF8.GetBytes(user.Pick(Ids)), default);
        else
            await user.Client.ExecuteAsync(user.Pick(RestorableJournal.Backup, RestorableJournal.Restore));
    }

    /// <summary>A worker runs until it crashes.</summary>
    public async Task ProjectAsync(SimulatedUser user)
    {
        var journal = new JournalClient(user.Client);
        var options = new ProjectionOptions
        {
            Tag = "t",
            OnFailure = user.Pick(ProjectionFailure.Retry, ProjectionFailure.Skip),
            Attempts = 1,
        };
        var plan = new ProjectionPlan(
            "copy", options, () => (new Copier(user), null), new(() => journal), _payloads,
            EventAdapters.Create(system, Config.Empty), NoLogger.Instance)
        {
            Clock = user.Clock,
            Random = user.Random,
            DelayAsync = user.DelayAsync,
        };
        await journal.ExecuteAsync(new RegisterProjection(plan.Key, plan.Tag, Workers: 1), default);
        using var crash = new CancellationTokenSource(2 * user.Random.NextDouble() * Second, user.Clock);
        try
        {
            await new ProjectionWorker(plan, 0).RunAsync(crash.Token);
        }
        catch (Exception) when (crash.IsCancellationRequested)
        {
            return;   // The next round is its successor.
        }
    }

    /// <summary>A node delivers reminders until it crashes.</summary>
    public async Task DeliverAsync(SimulatedUser user)
    {
        var settings =
            new ReminderSettings("", 100, Second, 4 * Second, 1000, new Dictionary<string, string>());
        var store =
            new ReminderStore(
                new JournalClient(user.Client), _payloads, settings, NoLogger.Instance)
            {
                Clock = user.Clock,
                DelayAsync = user.DelayAsync,
            };
        using var crash = new CancellationTokenSource(user.Pick(1, 3) * Second, user.Clock);
        await new ReminderDelivery(Queue, Receive, store, settings, NoLogger.Instance).RunAsync(crash.Token);

        void Receive(Reminder reminder)
        {
            cluster.Require("no reminder comes early", reminder.Due <= user.Clock.GetUtcNow());
            model.Count("reminder");
            if (user.Random.Next(4) > 0) reminder.Acknowledge();
        }
    }

    private static Task PauseAsync(SimulatedUser user) => user.DelayAsync(user.Pick(0, 0.01, 0.1) * Second);

    private async Task RecoverAsync(SimulatedUser user, SimulatedEntity actor, string id)
    {
        var (epoch, before) = (model.Epoch, model.WordsOf(id));
        await actor.RecoverAsync(() => PauseAsync(user));
        if (model.Epoch != epoch) return;

        var wanted = model.WordsOf(id).Take(Math.Max(before.Count, actor.Words.Count));
        cluster.Require(
            JournalModel.Recovers, actor.Words.SequenceEqual(
                wanted), JournalModel.Difference(id, actor.Words, wanted));
    }

    // The client rejects a tag that is too long, and the servers a reminder for an unknown recipient.
    private async Task StepAsync(SimulatedUser user, SimulatedEntity actor)
    {
        await PauseAsync(user);
        var word = $"w{++_words}";
        var tag = user.Pick("t", "u", "u", new string('x', JournalLimits.TagBytesMax + 1));
        var edits = user.Pick(null, Queue, "nobody") switch
        {
            null => null,
            var recipient => Schedule(user, recipient, word),
        };
        var commandId = UsesCommandIds ? user.Pick(null, word, "x", "y") : null;
        var isStored = commandId is null
            ? await actor.PersistAsync(word, tag, edits)
            : await actor.PersistOnceAsync(word, edits, commandId);
        if (!isStored) model.Count("rejection");
        if (user.Random.Next(isStored ? 5 : 2) > 0) return;

        await PauseAsync(user);
        await actor.SaveSnapshotAsync();
        if (user.Random.Next(2) == 0) await actor.DeleteHistoryAsync();
    }

    private byte[] Schedule(SimulatedUser user, string recipient, string key)
    {
        using var message = new Packer();
        var reminder = new StoredReminder(recipient, key)
        {
            Token = _words,
            Due = (user.Clock.GetUtcNow() + (user.Random.NextDouble() * Second)).UtcTicks,
            Message = message.Raw(_payloads.Write(message, Array.Empty<byte>())).ToArray(),
        };
        var action = recipient == Queue ? ReminderAction.ScheduleKnown : ReminderAction.Schedule;
        return ReminderEdit.Encode([new ReminderEdit(action, reminder)]);
    }

    /// <summary>
    /// Counts by id, emits to the ids of the actors, and fails with a text that names the id.
    /// </summary>
    private sealed class Copier(SimulatedUser user) : IProjectionHandler
    {
        public async Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            await user.DelayAsync(user.Pick(0, 0.1) * Second, context.CancellationToken);
            context.Add(envelope.PersistenceId, 1);
            byte[] copy = [(byte)'c', .. (byte[])envelope.Event];
            context.Emit(Ids[0], copy);
            if (user.Random.Next(4) == 0) throw new IOException($"{envelope.PersistenceId} is refused.");
        }
    }
}
