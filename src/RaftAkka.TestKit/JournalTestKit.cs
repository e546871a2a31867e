using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosts;

namespace RaftAkka.TestKit;

/// <summary>
/// Tests reminders, projections and views without sleeps. Once an actor system has this extension, the time
/// of its reminders stands still until <see cref="AdvanceAsync"/> moves it.
/// </summary>
public sealed class JournalTestKit : IExtension
{
    private const string DirectoryKey = "akka.raft-test-kit.temporary-directory";

    private readonly TestHooks _hooks;
    private long _ticks = TimeProvider.System.GetUtcNow().UtcTicks;

    internal JournalTestKit(ExtendedActorSystem system)
    {
        _hooks = TestHooks.Of(system);
        _hooks.Clock = () => Now;
        _hooks.Directory = system.Settings.Config.GetString(DirectoryKey);
        if (_hooks.Directory is { } directory)
            system.RegisterOnTermination(() =>
            {
                if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
            });
    }

    /// <summary>The time of the reminders. It begins at the real time.</summary>
    public DateTimeOffset Now => new(Interlocked.Read(ref _ticks), TimeSpan.Zero);

    /// <summary>
    /// The settings of one actor system with this extension, and with an embedded journal and snapshot store
    /// in a new temporary directory, which also takes the files of views, and is deleted when the system
    /// terminates.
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
    /// Moves the time, and ends when the system has sent all reminders that are then due to its recipients.
    /// As after an outage, a repeating reminder comes once, however far the time moves.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public async Task AdvanceAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);

        // Earlier acknowledgements must be stored before the back-off of their reminders ends.
        await DeliverAsync().ConfigureAwait(false);
        Interlocked.Exchange(ref _ticks, (Now + time).UtcTicks);
        await DeliverAsync().ConfigureAwait(false);

        Task DeliverAsync() => _hooks.DeliverReminders?.Invoke(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Ends when a projection has handled all events that were stored before the call.</summary>
    /// <exception cref="InvalidOperationException">The system has started no projection.</exception>
    public Task RunProjectionAsync(string name, CancellationToken cancellationToken = default) =>
        _hooks.RunProjection?.Invoke(name, cancellationToken) ?? throw new InvalidOperationException(
            $"This actor system has no projections. Start \"{name}\" first, with RaftProjections.");

    /// <summary>Ends when a view has the rows of all events that were stored before the call.</summary>
    /// <exception cref="InvalidOperationException">The system has started no view.</exception>
    public Task RunViewAsync(string name, CancellationToken cancellationToken = default) =>
        _hooks.RunView?.Invoke(name, cancellationToken) ?? throw new InvalidOperationException(
            $"This actor system has no views. Start \"{name}\" first, with RaftViews or AddView.");
}

/// <summary>
/// Name it in <c>akka.extensions</c> in place of a call of <see cref="JournalTestKit.Get"/>.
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
