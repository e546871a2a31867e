using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Mending;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates;

/// <summary>Makes the services of aggregates that run in virtual time, on one thread.</summary>
internal sealed class VirtualInstance : IDisposable
{
    public const int LoadsMax = 8;

    private static readonly ReminderSettings DefaultReminders = ReminderSettings.Read(Config.Empty);

    private readonly EventAdapters _adapters;
    private readonly ApplicationCode _code;

    /// <param name="includes">Chooses the typed values among the types of the tests.</param>
    /// <param name="mend">The event mender; null for none.</param>
    /// <param name="settings">Further HOCON.</param>
    public VirtualInstance(
        Func<Type, bool> includes, Func<UnreadableEvent, object?>? mend = null, string settings = "")
    {
        var typed = new TypedValueOptions(typeof(VirtualInstance).Assembly) { Includes = includes };
        var setup = typed.ToSetup().And(BootstrapSetup.Create().WithConfig($"akka.loglevel=OFF\n{settings}"));
        if (mend is not null) setup = setup.And(new EventMenderSetup(mend));
        System = TimerlessSystem.Create("virtual", setup);
        (Payloads, Values) = (new Payloads(System, null), new InputValues(System));
        _adapters = EventAdapters.Create(System, System.Settings.Config);
        _code = new ApplicationCode(Payloads, Config.Empty, entry: null);
    }

    public ExtendedActorSystem System { get; }

    public Payloads Payloads { get; }

    public InputValues Values { get; }

    public EngineServices ServicesOf(
        AggregateType type, IRaftClient journal, TimeProvider clock, Random random,
        Func<bool>? isStopping = null, Func<bool>? isShortOfMemory = null,
        Func<ReminderChange, DueTime>? dueOf = null, ILoggingAdapter? log = null,
        HeaderSource? headers = null, ReminderSettings? reminders = null)
    {
        var scheduler = new WorkScheduler(
            clock, action => clock.CreateTimer(_ => action(), null, default, Timeout.InfiniteTimeSpan),
            random);
        dueOf ??= change => new DueTime((clock.GetUtcNow() + change.Delay).UtcTicks, Delay: 0);
        var instance = new InstanceServices(
            System.Name, new JournalClient(journal), Values, new EventCodec(Payloads, _adapters, clock),
            scheduler, log ?? NoLogger.Instance)
        {
            Loads = new LoadLimiter(scheduler, LoadsMax, isShortOfMemory ?? (() => false)),
            Types = new Dictionary<Type, AggregateType> { [type.Class] = type },
            Code = _code,
            Now = clock.GetUtcNow,
            EncodeReminders = changes =>
                ReminderEdit.Encode(changes.Select(one => EditOf(one, type, random, dueOf))),
            IsStopping = isStopping ?? (() => false),
            Headers = headers,
            Reminders = reminders ?? DefaultReminders,
        };
        return new EngineServices(type, instance) { Snapshots = { Interval = 3 } };
    }

    /// <summary>
    /// The reminders of an instance whose waits run on its clock, and whose time no test kit sets.
    /// </summary>
    public ReminderStore StoreOf(IRaftClient journal, TimeProvider clock, ReminderSettings settings) =>
        new(new JournalClient(journal), Payloads, settings, NoLogger.Instance)
        {
            Clock = clock,
            DelayAsync = async (delay, token) =>
            {
                // The framework's delay would continue on the thread pool when it is canceled.
                var elapsed = new TaskCompletionSource();
                using var timer =
                    clock.CreateTimer(_ => elapsed.TrySetResult(), null, delay, Timeout.InfiniteTimeSpan);
                using var canceling = token.Register(() => elapsed.TrySetCanceled(token));
                await elapsed.Task.ConfigureAwait(false);
            },
        };

    public void Dispose() => System.Dispose();

    private ReminderEdit EditOf(
        ReminderChange change, AggregateType type, Random random, Func<ReminderChange, DueTime> dueOf)
    {
        if (change.Message is null) return new ReminderEdit(change.Action, change.Target);

        using var message = new Packer();
        var action = change.Recipient.Name == type.Name ? ReminderAction.ScheduleKnown : change.Action;
        var due = dueOf(change);
        var reminder = change.Target with
        {
            Token = random.NextInt64(),
            Due = due.Ticks,
            Message = message.Raw(Payloads.Write(message, change.Message)).ToArray(),
        };
        return new ReminderEdit(action, reminder, due.Delay);
    }
}
