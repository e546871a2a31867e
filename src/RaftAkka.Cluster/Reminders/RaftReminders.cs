using Akka.Actor;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// The extension that stores reminders in the journal, and sends those that are due to the shard regions and
/// named actors of this node. All members are thread-safe. Await each change before you make the next change
/// to the same key.
/// </summary>
public sealed class RaftReminders : IExtension
{
    internal RaftReminders(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(ReminderSettings.Defaults);
        Settings = ReminderSettings.Read(system.Settings.Config);
        RaftPersistence.Get(system).GetClient(Settings.Journal);
        var (log, runtime) = (Logging.GetLogger(system, typeof(RaftReminders)), NodeRuntime.Of(system));
        var connection = JournalConnection.Of(system, Settings.Journal);
        var payloads = connection.NewPayloads(system.Settings.Config.GetConfig(Settings.Journal));
        var journal = connection.Client;
        Store = new ReminderStore(journal, payloads, Settings, log)
        {
            TestTime = () => runtime.Find<ITestEnvironment>()?.Now,
        };

        var overdue = new OverdueReminders(journal, Store.Clock, () => Recipients!.Queues());
        Deliveries = new DeliveryReader(journal, Store.Clock, () => Recipients!.Queues());
        Monitor = new ReminderMonitor(system.Name, overdue, Deliveries, Store, Settings);
        Recipients = new(
            system, (queue, send) => new ReminderDelivery(queue, send, Store, Settings, log), overdue.Report);
        foreach (var (name, path) in Settings.Actors) Recipients.Expect(name, system.ActorSelection(path));
        runtime.Register<IReminderWork>(new ReminderWork(Store, Recipients));
        runtime.OnStop(StopSteps.StopReminders, Stop);
        runtime.OnStop(StopSteps.StoreAcknowledgements, () => Store.Acknowledged);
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

    internal DeliveryReader Deliveries { get; }

    internal LocalRecipients Recipients { get; }

    internal ReminderMonitor Monitor { get; }

    /// <summary>Starts the reminders of an actor system, and its journal, unless they run.</summary>
    /// <exception cref="RaftConfigurationException">
    /// Settings have mistakes; the message lists them.
    /// </exception>
    public static RaftReminders Get(ActorSystem system) =>
        system.WithExtension<RaftReminders, RaftRemindersProvider>();

    /// <summary>
    /// Registers an actor for the reminders of the <see cref="Recipient.Actor"/> with this name, until the
    /// actor terminates or another is registered under the name on this node. If several nodes use the name,
    /// each attempt goes to one of their actors.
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

    /// <summary>Stores up to 1,000 changes, of at most 2 MiB in total, atomically and in order.</summary>
    /// <exception cref="ArgumentException">A time or a size is out of range.</exception>
    /// <exception cref="System.Runtime.Serialization.SerializationException">
    /// A message cannot be serialized or read back.
    /// </exception>
    /// <exception cref="ReminderRefusedException">
    /// A recipient is unknown or has too many reminders, or its region's extractor cannot route reminders.
    /// </exception>
    /// <exception cref="RaftClientException">
    /// The call has failed. The exception's type says whether the changes may have been stored.
    /// </exception>
    public async Task ApplyAsync(
        IEnumerable<ReminderChange> changes, CancellationToken cancellationToken = default) =>
        await Store.ChangeAsync(Encode(changes), cancellationToken).ConfigureAwait(false);

    /// <summary>The pending reminder with a key; null if there is none.</summary>
    public async Task<Reminder?> FindAsync(
        Recipient recipient, string key, CancellationToken cancellationToken = default)
    {
        var first = await FindFirstAsync(recipient, key, cancellationToken).ConfigureAwait(false);
        return first?.Key == key ? first : null;
    }

    /// <summary>The pending reminders of a recipient, in the order of their keys.</summary>
    public IAsyncEnumerable<Reminder> ListAsync(
        Recipient recipient, CancellationToken cancellationToken = default) =>
        Store.ListAsync(Named(recipient, ""), long.MaxValue, cancellationToken);

    private ValueTask<Reminder?> FindFirstAsync(
        Recipient recipient, string keyPrefix, CancellationToken token) =>
        Store.ListAsync(Named(recipient, keyPrefix), 1, token).FirstOrDefaultAsync(token);

    internal byte[] Encode(IEnumerable<ReminderChange> changes) =>
        new ReminderEdits(Store, Recipients, Settings).Encode(changes);

    private static StoredReminder Named(Recipient recipient, string key) =>
        ReminderEdits.TargetOf(ReminderChange.Cancel(recipient, key));

    private async Task<bool> AddAsync(ReminderChange change, CancellationToken token) =>
        await Store.ChangeAsync(Encode([change]), token).ConfigureAwait(false) == 0;
}

/// <summary>List it in <c>akka.extensions</c> instead of calling <see cref="RaftReminders.Get"/>.</summary>
public sealed class RaftRemindersProvider : ExtensionIdProvider<RaftReminders>
{
    /// <inheritdoc/>
    public override RaftReminders CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return new RaftReminders(system);
    }
}
