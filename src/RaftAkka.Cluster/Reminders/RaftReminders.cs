using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosts;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// The extension that stores reminders in the journal, and sends those that are due to the shard regions and
/// named actors of this node. All members are thread-safe. Await a change before the next one of its key.
/// </summary>
public sealed class RaftReminders : IExtension
{
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_525);

    internal RaftReminders(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(ReminderSettings.Defaults);
        Settings = ReminderSettings.Read(system.Settings.Config);
        RaftPersistence.Get(system).GetClient(Settings.Journal);
        var (log, tests) = (Logging.GetLogger(system, typeof(RaftReminders)), TestHooks.Of(system));
        var payloads =
            Payloads.Of(system, Settings.Journal, system.Settings.Config.GetConfig(Settings.Journal));
        var journal = JournalConnection.Of(system, Settings.Journal).Client;
        Store = new ReminderStore(journal, payloads, Settings, tests, log);

        var overdue = new OverdueReminders(journal, Store.Clock, () => Recipients!.Queues());
        Monitor = new ReminderMonitor(system.Name, overdue, Store, Settings);
        Recipients = new(system, (queue, send) =>
            new ReminderDelivery(queue, send, Store, Settings, log) { OnClaimed = overdue.Report });
        foreach (var (name, path) in Settings.Actors) Recipients.Expect(name, system.ActorSelection(path));
        tests.DeliverReminders = async token =>
        {
            await Store.Acknowledged.WaitAsync(token).ConfigureAwait(false);
            await Recipients.DrainAsync(token).ConfigureAwait(false);
        };
        NodeRuntime.Of(system).OnStop(StopSteps.StopReminders, Stop);
        NodeRuntime.Of(system).OnStop(StopSteps.StoreAcknowledgements, () => Store.Acknowledged);
        _ = Recipients.RunAsync();
        _ = Monitor.RunAsync();

        void Stop()
        {
            Recipients.Stop();
            Monitor.Stop();
        }
    }

    internal ReminderSettings Settings { get; }

    internal ReminderStore Store { get; }

    internal LocalRecipients Recipients { get; }

    internal ReminderMonitor Monitor { get; }

    /// <summary>Starts the reminders of an actor system, and its journal, unless they run.</summary>
    /// <exception cref="RaftConfigurationException">
    /// Settings have mistakes; the message lists them.
    /// </exception>
    public static RaftReminders Get(ActorSystem system) =>
        system.WithExtension<RaftReminders, RaftRemindersProvider>();

    /// <summary>
    /// Sends the reminders of <see cref="Recipient.Actor"/> with a name to an actor, until it terminates or
    /// another gets the name here. If several nodes use the name, each attempt goes to one of their actors.
    /// </summary>
    public void Register(string name, IActorRef actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        Recipients.Add(Recipient.Actor(name).Name, actor);
    }

    /// <summary>
    /// Sends the reminders of all entities of a shard type to one actor, on a node without that region. In a
    /// test without a cluster, that is a probe or the entity itself.
    /// </summary>
    public void RegisterEntities(string typeName, IActorRef actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        Recipients.Add($"{Recipient.Actor(typeName).Name}/", actor);
    }

    /// <summary>
    /// Schedules or replaces a reminder. <see cref="ReminderChange"/> explains the arguments.
    /// </summary>
    /// <inheritdoc cref="ApplyAsync" path="/exception"/>
    public Task ScheduleAsync(
        Recipient recipient, string key, object message, TimeSpan delay, TimeSpan? interval = null,
        CancellationToken cancellationToken = default) =>
        ApplyAsync([ReminderChange.Schedule(recipient, key, message, delay, interval)], cancellationToken);

    /// <summary>
    /// Schedules or replaces a reminder. <see cref="ReminderChange"/> explains the arguments.
    /// </summary>
    /// <inheritdoc cref="ApplyAsync" path="/exception"/>
    public Task ScheduleAsync(
        Recipient recipient, string key, object message, DateTimeOffset due, TimeSpan? interval = null,
        CancellationToken cancellationToken = default) =>
        ApplyAsync([ReminderChange.Schedule(recipient, key, message, due, interval)], cancellationToken);

    /// <summary>
    /// Schedules a reminder, unless the recipient has one with that key. So every start of an application can
    /// call it for a repeating job. <see cref="ReminderChange"/> explains the arguments.
    /// </summary>
    /// <returns>Whether this call has scheduled it.</returns>
    /// <inheritdoc cref="ApplyAsync" path="/exception"/>
    public Task<bool> ScheduleUnlessExistsAsync(
        Recipient recipient, string key, object message, TimeSpan delay, TimeSpan? interval = null,
        CancellationToken cancellationToken = default) =>
        AddAsync(
            ReminderChange.ScheduleUnlessExists(recipient, key, message, delay, interval), cancellationToken);

    /// <summary>
    /// Schedules a reminder, unless the recipient has one with that key. So every start of an application can
    /// call it for a repeating job. <see cref="ReminderChange"/> explains the arguments.
    /// </summary>
    /// <returns>Whether this call has scheduled it.</returns>
    /// <inheritdoc cref="ApplyAsync" path="/exception"/>
    public Task<bool> ScheduleUnlessExistsAsync(
        Recipient recipient, string key, object message, DateTimeOffset due, TimeSpan? interval = null,
        CancellationToken cancellationToken = default) =>
        AddAsync(
            ReminderChange.ScheduleUnlessExists(recipient, key, message, due, interval), cancellationToken);

    /// <summary>Removes a reminder. A delivery that is under way still arrives.</summary>
    /// <returns>Whether there was one.</returns>
    /// <exception cref="RaftClientException">The call has failed. It is safe to repeat.</exception>
    public async Task<bool> CancelAsync(
        Recipient recipient, string key, CancellationToken cancellationToken = default) =>
        await Store.ChangeAsync(Encode([ReminderChange.Cancel(recipient, key)]), cancellationToken)
            .ConfigureAwait(false) > 0;

    /// <summary>Stores up to 1,000 changes of 2 MiB together: all in their order, or none.</summary>
    /// <exception cref="ArgumentException">A time or a size is out of range.</exception>
    /// <exception cref="System.Runtime.Serialization.SerializationException">
    /// A message cannot be serialized or read back.
    /// </exception>
    /// <exception cref="ReminderRefusedException">
    /// A recipient is unknown or has too many, or its region's extractor cannot route reminders.
    /// </exception>
    /// <exception cref="RaftClientException">
    /// The call has failed; its type says whether it may apply.
    /// </exception>
    public async Task ApplyAsync(
        IEnumerable<ReminderChange> changes, CancellationToken cancellationToken = default) =>
        await Store.ChangeAsync(Encode(changes), cancellationToken).ConfigureAwait(false);

    /// <summary>The pending reminder with a key; null if there is none.</summary>
    public async Task<Reminder?> FindAsync(
        Recipient recipient, string key, CancellationToken cancellationToken = default)
    {
        var first = await Store.ListAsync(Named(ReminderChange.Cancel(recipient, key)), 1, cancellationToken)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        return first?.Key == key ? first : null;
    }

    /// <summary>The pending reminders of a recipient, in the order of their keys.</summary>
    public IAsyncEnumerable<Reminder> ListAsync(
        Recipient recipient, CancellationToken cancellationToken = default) =>
        Store.ListAsync(Named(ReminderChange.Cancel(recipient, "")), long.MaxValue, cancellationToken);

    /// <summary>Validates and encodes changes. It takes none after the first that exceeds a limit.</summary>
    internal byte[] Encode(IEnumerable<ReminderChange> changes)
    {
        var routes = new Dictionary<string, EntityRoute?>(StringComparer.Ordinal);
        var edits = new List<ReminderEdit>();
        var messageBytes = 0;
        foreach (var change in changes)
        {
            ArgumentNullException.ThrowIfNull(change, nameof(changes));
            if (edits.Count == JournalLimits.ReminderEditsMax) throw TooMany(edits.Count + 1);

            edits.Add(Routed(ToEdit(change), routes));
            messageBytes += edits[^1].Reminder.Message.Length;
            if (messageBytes > JournalLimits.WriteBytesMax) throw TooMany(edits.Count);
        }

        var bytes = ReminderEdit.Encode(edits);
        return bytes.Length <= JournalLimits.WriteBytesMax ? bytes : throw TooMany(edits.Count);

        static ArgumentException TooMany(int count) => new(
            $"Too many reminders: the first {count} changes exceed the limit of one call, which is "
            + $"{JournalLimits.ReminderEditsMax} with 2 MiB. Nothing was stored. Split them.");
    }

    private static StoredReminder Named(ReminderChange change)
    {
        Packer.Name(change.Target.Recipient, "recipient", JournalLimits.ReminderNameBytesMax);
        Packer.Name(change.Target.Key, "reminder's key", JournalLimits.ReminderNameBytesMax);
        return change.Target;
    }

    private async Task<bool> AddAsync(ReminderChange change, CancellationToken token) =>
        await Store.ChangeAsync(Encode([change]), token).ConfigureAwait(false) == 0;

    // A node without the region and a proxy cannot know the route. The region's nodes try it in any case.
    private ReminderEdit Routed(ReminderEdit edit, Dictionary<string, EntityRoute?> routes)
    {
        if (!edit.Schedules || edit.Reminder.Queue is not [.. var type, '/']) return edit;

        if (!routes.TryGetValue(type, out var route)) routes[type] = route = Recipients.FindRoute(type);
        route?.Wrap(new Reminder(edit.Reminder, Store), "Nothing was stored.");
        return edit;
    }

    private ReminderEdit ToEdit(ReminderChange change)
    {
        var (target, now) = (Named(change), Store.Now);
        if (change.Message is null) return new ReminderEdit(change.Action, target);

        Require(change.Due, DateTimeOffset.UnixEpoch, now + Century, "due", "1970 to 100 years ahead");
        Require(change.Delay, TimeSpan.Zero, Century, "delay", "0 to 100 years");
        Require(change.Interval, TimeSpan.FromMilliseconds(1), Century, "interval", "1 ms to 100 years");
        var reminder = target with
        {
            Token = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(8)) & long.MaxValue,
            Due = (change.Due ?? now + change.Delay).UtcTicks,
            Interval = change.Interval?.Ticks ?? 0,
            Message = Store.WriteMessage(target, change.Message),
        };
        var known = change.Action == ReminderAction.Schedule
            ? ReminderAction.ScheduleKnown
            : ReminderAction.ScheduleKnownUnlessExists;
        return new ReminderEdit(
            Recipients.Has(target.Queue) ? known : change.Action, reminder,
            change.Due is null && !Store.HasTestClock ? Math.Max(change.Delay.Ticks, 1) : 0,
            Settings.MaxPending);

        void Require<T>(T? value, T min, T max, string name, string range)
            where T : struct, IComparable<T>
        {
            if (value is { } given && (given.CompareTo(min) < 0 || given.CompareTo(max) > 0))
                throw new ArgumentOutOfRangeException(name, given, $"A time of {ReminderText.Of(target)} is "
                    + $"out of range: expected {range}. Nothing was stored.");
        }
    }
}

/// <summary>
/// Name it in <c>akka.extensions</c> in place of a call of <see cref="RaftReminders.Get"/>.
/// </summary>
public sealed class RaftRemindersProvider : ExtensionIdProvider<RaftReminders>
{
    /// <inheritdoc/>
    public override RaftReminders CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return new RaftReminders(system);
    }
}
