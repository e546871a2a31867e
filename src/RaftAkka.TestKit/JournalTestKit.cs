using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Runtime;

namespace RaftAkka.TestKit;

/// <summary>
/// Tests reminders, projections and views without sleeps. Once an actor system has this extension, its
/// reminders use a virtual clock, which only <see cref="AdvanceAsync"/> and <see cref="RunRemindersAsync"/>
/// advance.
/// </summary>
public sealed class JournalTestKit : IExtension
{
    private const string DirectoryKey = "akka.raft-test-kit.temporary-directory";

    // Limits the retries of a reminder. A handler that always fails would otherwise be retried for the whole
    // time span by which a test advances the clock.
    private const int BackoffsMax = 10;

    private static readonly TimeSpan AcknowledgementTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly NodeRuntime _node;
    private long _ticks = TimeProvider.System.GetUtcNow().UtcTicks;

    internal JournalTestKit(ExtendedActorSystem system)
    {
        string? directory = system.Settings.Config.GetString(DirectoryKey);
        _node = NodeRuntime.Of(system);
        _node.Register<ITestEnvironment>(new TestEnvironment(this, directory));
        if (directory is not null)
            system.RegisterOnTermination(() =>
            {
                if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
            });
    }

    /// <summary>The virtual time that reminders use. It starts at the real time.</summary>
    public DateTimeOffset Now => new(Interlocked.Read(ref _ticks), TimeSpan.Zero);

    /// <summary>
    /// Creates the configuration for one actor system with this extension, an embedded journal and a snapshot
    /// store. Their data and the files of views go into a new temporary directory, which is deleted when the
    /// system terminates.
    /// </summary>
    public static Config Config()
    {
        var directory = HoconTree.FromText(Path.Combine(Path.GetTempPath(), $"raftakka-{Guid.NewGuid():N}"));
        return HoconTree
            .FromPaths(
                [(DirectoryKey, directory), ("akka.persistence.journal.raft.data-directory", directory)])
            .ToConfig().WithFallback(
                """
                akka.extensions = [
                  "RaftAkka.TestKit.JournalTestKitProvider, RaftAkka.TestKit"
                  "RaftAkka.Persistence.RaftPersistenceProvider, RaftAkka.Persistence"
                ]
                akka.persistence.journal.plugin = "akka.persistence.journal.raft"
                akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.raft"
                """);
    }

    /// <summary>The extension of an actor system. Get it before the first reminder is scheduled.</summary>
    public static JournalTestKit Get(ActorSystem system) =>
        system.WithExtension<JournalTestKit, JournalTestKitProvider>();

    /// <summary>
    /// Advances the clock, and completes once all reminders that are then due have been sent to their
    /// recipients. As after an outage, a repeating reminder fires only once, however far the clock advances.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public async Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);

        // Store pending acknowledgements before the clock advances, or their reminders would be retried.
        await DeliverAsync(cancellationToken).ConfigureAwait(false);
        MoveTo(Now + time);
        await DeliverAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Advances the clock step by step, as in a running application. The clock stops at each reminder's due
    /// time until the reminder is acknowledged, so reminders that a handler schedules run too. If an
    /// aggregate's handler fails, the clock advances to the next retry, up to ten times.
    /// </summary>
    /// <param name="time">How far to advance the clock. Default: zero, which runs the due reminders.</param>
    /// <param name="timeout">How long to wait for each acknowledgement, in real time. Default 30 s.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    /// <exception cref="TimeoutException">A reminder is not acknowledged; the message names it.</exception>
    public async Task RunRemindersAsync(
        TimeSpan time = default, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var end = Now + time;
        var backoffs = new Dictionary<Guid, int>();
        while (await FindFirstAsync(end, cancellationToken).ConfigureAwait(false) is { } next)
        {
            var passed = backoffs.GetValueOrDefault(next.Id);
            if (next.Time > Now && next.Time <= end && passed < BackoffsMax)
            {
                if (next.HasFailed) backoffs[next.Id] = passed + 1;
                MoveTo(next.Time);
            }

            await AwaitChangeAsync(next, end, timeout ?? AcknowledgementTimeout, cancellationToken)
                .ConfigureAwait(false);
        }

        MoveTo(end);
    }

    /// <summary>
    /// Completes when a projection has handled all events that were stored before the call.
    /// </summary>
    /// <exception cref="InvalidOperationException">The system has started no projection.</exception>
    public Task RunProjectionAsync(string name, CancellationToken cancellationToken = default) =>
        _node.Find<IProjectionWork>()?.WaitForEndAsync(name, cancellationToken)
        ?? throw new InvalidOperationException(
            $"This actor system has no projections. Start \"{name}\" first, with RaftProjections.");

    /// <summary>Completes when a view has the rows of all events that were stored before the call.</summary>
    /// <exception cref="InvalidOperationException">The system has started no view.</exception>
    public Task RunViewAsync(string name, CancellationToken cancellationToken = default) =>
        FindViews(name).WaitForEndAsync(name, cancellationToken);

    /// <summary>
    /// Checks that a view's rows do not depend on how the events are batched. Builds the view in temporary
    /// files several times: one event at a time, in batches of several sizes, and from a single batch.
    /// Compares the rows after each batch within the first 100 events, and at the end. The journal and the
    /// running view are not changed.
    /// </summary>
    /// <remarks>
    /// As in a running view, a batch that fails or has to be split is handled one event at a time. That is
    /// logged, and does not fail the check.
    /// </remarks>
    /// <param name="name">The name of a view that this actor system has started.</param>
    /// <param name="events">
    /// The events in journal order, as actors would persist them. They go through the journal's event
    /// adapters and serializers, and get offsets starting at 1.
    /// </param>
    /// <param name="cancellationToken">Ends the check.</param>
    /// <exception cref="ViewCheckException">
    /// The rows differ, an event fails, or the handler gets fewer than two events.
    /// </exception>
    /// <exception cref="ArgumentException">An event or its id is missing.</exception>
    /// <exception cref="InvalidOperationException">The system has started no view.</exception>
    /// <exception cref="KeyNotFoundException">The system has started no view of this name.</exception>
    public Task CheckViewAsync(
        string name, IEnumerable<(string PersistenceId, object Event)> events,
        CancellationToken cancellationToken = default) =>
        CheckGivenAsync(
            name, events?.Select(one => new GivenEvent(one.PersistenceId, one.Event, Headers: null)),
            cancellationToken);

    /// <summary>Checks a view that reads headers. Give each event an <c>EventHeaders</c>, or null.</summary>
    /// <inheritdoc
    ///     cref="CheckViewAsync(string, IEnumerable{ValueTuple{string, object}}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]   // A released call with an empty list must keep its overload.
    public Task CheckViewAsync(
        string name,
        IEnumerable<(string PersistenceId, object Event, IReadOnlyDictionary<string, string>? Headers)>
            events,
        CancellationToken cancellationToken = default) =>
        CheckGivenAsync(
            name, events?.Select(one => new GivenEvent(one.PersistenceId, one.Event, one.Headers)),
            cancellationToken);

    private async Task CheckGivenAsync(
        string name, IEnumerable<GivenEvent>? events, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(events);
        var given = events.ToList();
        var invalid = given.FindIndex(one => string.IsNullOrEmpty(one.PersistenceId) || one.Event is null);
        if (invalid >= 0)
            throw new ArgumentException(
                $"The item at index {invalid} lacks its persistence id or its event. Give both.",
                nameof(events));

        var problem = await FindViews(name).FindProblemAsync(name, given, Now, cancellationToken)
            .ConfigureAwait(false);
        if (problem is not null) throw new ViewCheckException(problem);
    }

    private IViewWork FindViews(string name) => _node.Find<IViewWork>()
        ?? throw new InvalidOperationException(
            $"This actor system has no views. Start \"{name}\" first, with RaftViews or AddView.");

    private void MoveTo(DateTimeOffset time) => Interlocked.Exchange(ref _ticks, time.UtcTicks);

    private Task DeliverAsync(CancellationToken token) =>
        _node.Find<IReminderWork>()?.DeliverAsync(token) ?? Task.CompletedTask;

    private Task<PendingReminder?> FindFirstAsync(DateTimeOffset end, CancellationToken token) =>
        _node.Find<IReminderWork>()?.FindFirstAsync(end, token) ?? Task.FromResult<PendingReminder?>(null);

    // Polls until the reminder is acknowledged or has failed, because the journal sends no notification of
    // either.
    private async Task AwaitChangeAsync(
        PendingReminder reminder, DateTimeOffset end, TimeSpan timeout, CancellationToken token)
    {
        var start = TimeProvider.System.GetTimestamp();
        var failed = $"Its handler has failed, and its next attempt is "
            + $"{(reminder.Time - Now).TotalSeconds} s ahead. One call passes up to {BackoffsMax} back-offs, "
            + "within the time that you give it. ";
        using var look = new PeriodicTimer(LookInterval);
        await DeliverAsync(token).ConfigureAwait(false);
        while (await FindFirstAsync(end, token).ConfigureAwait(false) == reminder)
        {
            if (TimeProvider.System.GetElapsedTime(start) > timeout)
                throw new TimeoutException(
                    $"Nobody has acknowledged {reminder.Name} within {timeout.TotalSeconds} s. "
                    + (reminder.HasFailed ? failed : "")
                    + "Look for its recipient in the log. For a recipient that does not acknowledge, call "
                    + "AdvanceAsync.");

            await look.WaitForNextTickAsync(token).ConfigureAwait(false);
        }
    }

    private sealed record TestEnvironment(JournalTestKit Kit, string? Directory) : ITestEnvironment
    {
        public DateTimeOffset Now => Kit.Now;
    }
}

/// <summary>
/// Add this type to <c>akka.extensions</c> as an alternative to calling <see cref="JournalTestKit.Get"/>.
/// </summary>
public sealed class JournalTestKitProvider : ExtensionIdProvider<JournalTestKit>
{
    /// <inheritdoc/>
    public override JournalTestKit CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return new JournalTestKit(system);
    }
}
