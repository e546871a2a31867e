using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Projections.OnePass;

internal abstract record Noted(bool IsTagged);

internal sealed record Opened(bool IsTagged) : Noted(IsTagged);

internal sealed record Credited(bool IsTagged) : Noted(IsTagged);

internal sealed record Refunded(bool IsTagged) : Noted(IsTagged);

/// <summary>The rounds of an application's writers and workers, and of its operator.</summary>
internal sealed class ProjectionUsers(ExtendedActorSystem system, JournalHistory history)
{
    public static readonly string[] Ids = ["a", "b", "e"];   // In the slices 300, 485 and 736.

    public const string Ledger = "ledger";

    private const string Tagged = "tagged";

    private static readonly string[] Projections = ["all", Tagged];
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // Each release lists one more class.
    private static readonly Type[] Classes = [typeof(Opened), typeof(Credited), typeof(Refunded)];

    private readonly EventAdapters _adapters = EventAdapters.Create(system, Config.Empty);
    private bool _hasCatalog;
    private bool _bothListClasses;

    /// <summary>
    /// Whether a server's disk may stay sick after the faults. A client that reads from all servers then has
    /// queries that time out, so its short-lived instances need not reach the end.
    /// </summary>
    public bool MayStaySick { get; init; }

    public void AddTo(SimulatedCluster<JudgedJournal> cluster)
    {
        cluster.AddUsers(2, user => WithCatalogAsync(user, WriteAsync));
        cluster.AddUsers(1, user => WithCatalogAsync(user, OperateAsync));
        foreach (var name in Projections)
            cluster.AddUsers(1, user => WithCatalogAsync(user, _ => DeployAsync(user, name)));
    }

    private static Task PauseAsync(SimulatedUser user, double secondsMax) =>
        user.DelayAsync(secondsMax * user.Random.NextDouble() * Second, user.Stopping);

    // The payload follows a serializer's id and an empty manifest.
    private static byte[] Encode(ReminderChange change) => ReminderEdit.Encode([new ReminderEdit(
        ReminderAction.ScheduleKnown,
        change.Target with { Message = [1, 0, .. BitConverter.GetBytes((int)change.Message!)] })]);

    private async Task OperateAsync(SimulatedUser user)
    {
        await PauseAsync(user, 3);
        var (client, name) = (new ProjectionClient(() => new(user.Client)), user.Pick(Projections));
        var key = ProjectionClient.KeyOf(name);
        if (await client.ReadAsync(key, default) is not { } progress) return;

        var after = user.Pick(0, 0, user.Random.NextInt64(progress.LastOffset + 1));
        await (user.Random.Next(8) switch
        {
            < 2 => client.ResetAsync(name, after),
            < 4 => client.ResetAsync(name, repeatEffects: true, after),
            4 => DropClassAsync(client, name, user.Pick(Classes[1..])),
            _ => client.Journal.ExecuteAsync(new SkipEvent(key, progress.Offset + 1), default),
        });
    }

    private async Task DropClassAsync(ProjectionClient client, string name, Type dropped)
    {
        if (!ListsClasses(name)) return;

        var stored = StoredType.InJson(dropped).Name;
        var change = ReaderEntry.Skipping(ReaderEntry.KeyOf(EventConsumer.Projection, name), stored);
        history.Drops[Conflict.AcceptanceOf(change.Code).Name] = () => history[name].OnDropped(dropped);
        try
        {
            await client.Journal.DropClassAsync(await client.GetStatusAsync(name), stored, default);
        }
        catch (ArgumentException)
        {
            history.Count("a drop of an unlisted class");
        }
    }

    private bool ListsClasses(string name) => name == Tagged || _bothListClasses;

    private async Task WithCatalogAsync(SimulatedUser user, Func<SimulatedUser, Task> round)
    {
        if (!_hasCatalog) await new JournalClient(user.Client).ExecuteAsync(new AdoptCatalog(), default);
        if (!_hasCatalog) (_hasCatalog, _bothListClasses) = (true, user.Pick(false, true));
        await round(user);
    }

    private async Task WriteAsync(SimulatedUser user)
    {
        await PauseAsync(user, 0.6);
        var (journal, id) = (new JournalClient(user.Client), user.Pick(Ids));
        var (key, highest) =
            (Encoding.UTF8.GetBytes(id), (await JournalHistory.ReadAsync(journal, id, long.MaxValue)).Head);
        using var events = new Packer();
        new EventEncoder(history.Payloads, user.Clock.GetUtcNow).Write(
            events,
            [.. from number in Enumerable.Range(1, user.Pick(1, 2, 3))
                select new Persistent(NewEvent(user), highest + number, id)]);
        await journal.ExecuteAsync(new WriteEvents(key, highest, events.ToArray()), default);

        var fate = user.Random.Next(8);
        if (fate == 0) await journal.EraseAsync(key, default);
        if (fate == 1) await journal.ExecuteAsync(new DeleteEvents(key, highest + 1), default);
    }

    private static object NewEvent(SimulatedUser user)
    {
        var isTagged = user.Random.Next(3) > 0;
        var noted = user.Pick<Noted>(new Opened(isTagged), new Credited(isTagged), new Refunded(isTagged));
        return isTagged ? new Tagged(noted, ["t"]) : noted;
    }

    // An instance runs until it crashes. It may overlap with another one, as during a rolling deploy.
    private async Task DeployAsync(SimulatedUser user, string name)
    {
        var instances = new List<Task>();
        while (!user.Stopping.IsCancellationRequested)
        {
            var life = user.Pick(0.3, 1, 3) * user.Random.NextDouble() * Second;
            instances.Add(RunInstanceAsync(user, name, user.Random.Next(Classes.Length), life));
            await user.DelayAsync(user.Pick(0.7, 1, 2) * life);
        }

        await Task.WhenAll(instances);
        for (var attempt = 0; attempt < 3 || (attempt < 20 && !history.IsAtEnd(name)); attempt++)
            await RunInstanceAsync(user, name, release: Classes.Length - 1, life: 2 * Second);
        history.Require("the last release catches up", history.IsAtEnd(name) || MayStaySick, () => name);
    }

    private async Task RunInstanceAsync(SimulatedUser user, string name, int release, TimeSpan life)
    {
        var journal = new JournalClient(user.Client);
        var options = new ProjectionOptions
        {
            Tag = name == Tagged ? "t" : null,
            EventTypes = ListsClasses(name) ? Classes[..(release + 1)] : [],
            OnFailure = user.Pick(ProjectionFailure.Retry, ProjectionFailure.Skip),
            Attempts = 1,
        };
        if (user.Random.Next(3) == 0) options.Workers = user.Pick(2, 3);
        var plan = new ProjectionPlan(
            name, options, () => (new Recorder(user, history, name), null), new(() => journal),
            history.Payloads, _adapters, NoLogger.Instance)
        {
            Clock = user.Clock,
            Random = user.Random,
            DelayAsync = user.DelayAsync,
            EncodeReminder = Encode,
            Aggregates = new Ledgers(),
        };
        using var crash = new CancellationTokenSource(life, user.Clock);
        try
        {
            if (!await TryStartAsync(plan)) return;

            await Task.WhenAll(Enumerable.Range(0, options.Workers)
                .Select(worker => new ProjectionWorker(plan, worker).RunAsync(crash.Token)));
        }
        catch (Exception e) when (crash.IsCancellationRequested || e is RaftClientException)
        {
            history.Count("a crash");
            history.Note($"{name} crashes in release {release}: {plan.WorkerError ?? e.GetType().Name}");
        }
    }

    // As a host does it: the release lists its classes in the catalog, and sets the number of workers.
    private async Task<bool> TryStartAsync(ProjectionPlan plan)
    {
        var (journal, options) = (plan.Client.Journal, plan.Options);
        await journal.ExecuteAsync(new RegisterProjection(plan.Key, plan.Tag, options.Workers), default);
        var (pass, drops) = (history[plan.Name], history[plan.Name].Drops);
        var catalog = (await journal.ReadCatalogAsync(default))!;
        var part = new ReaderPart(options.Declare(plan.Name, handler: null), journal, history.Payloads);
        var entries = (await part.CompareAsync(catalog, default)).Entries;
        if (!await journal.TryChangeCatalogAsync(catalog.Revision, entries, default)) return false;

        if (pass.Drops == drops) pass.OnListed(options.EventTypes is [] ? Classes : options.EventTypes);
        return true;
    }

    private sealed class Ledgers : IAggregateRecipients
    {
        public bool Includes(Recipient recipient) => recipient.Name == Ledger;

        public (Recipient, Pace?)? RecipientOf(Type aggregate, string id, object message) =>
            (Recipient.Entity(Ledger, id), null);
    }

    /// <summary>Puts the number of its call into each effect. Sometimes it is slow, or fails.</summary>
    private sealed class Recorder(SimulatedUser user, JournalHistory history, string name)
        : IErasingProjectionHandler
    {
        public async Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            if (envelope.Event is not Noted) return;   // The other projection has emitted it.

            var call = ++history.Calls;
            context.Add($"{((Sequence)envelope.Offset).Value}", call);
            context.Add(envelope.PersistenceId, 1);
            context.Emit($"copies-{name}", call);
            context.ChangeReminder(
                ReminderChange.Schedule(Recipient.Actor(name), $"{call}", call, TimeSpan.FromDays(1)));
            context.Send<Aggregate>(name, call);
            await MeetFateAsync(context.CancellationToken);
        }

        public async Task EraseAsync(string persistenceId, CancellationToken cancellationToken)
        {
            await MeetFateAsync(cancellationToken);
            history[name].OnEraseCall(persistenceId);
        }

        private async Task MeetFateAsync(CancellationToken token)
        {
            var fate = user.Random.Next(50);
            if (fate < 3) await user.DelayAsync(0.2 * Second, token);
            if (fate == 3) throw new IOException("The handler fails.");
        }
    }
}
