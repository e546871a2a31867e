using Akka.Actor;

namespace RaftAkka.Hosts;

/// <summary>
/// Connects RaftAkka.TestKit with the reminders, projections and views of an actor system, so that neither
/// package depends on the other.
/// </summary>
internal sealed class TestHooks : IExtension
{
    /// <summary>The time of reminders, in place of all clocks; null outside tests.</summary>
    public Func<DateTimeOffset>? Clock { get; set; }

    /// <summary>Stores the acknowledgements so far, and sends all reminders that are due.</summary>
    public Func<CancellationToken, Task>? DeliverReminders { get; set; }

    /// <summary>Finds the pending reminder that is due first, among those for this system.</summary>
    public Func<CancellationToken, Task<PendingReminder?>>? FindFirstReminder { get; set; }

    /// <summary>Waits until the named projection has handled all events so far.</summary>
    public Func<string, CancellationToken, Task>? RunProjection { get; set; }

    /// <summary>The same for a view.</summary>
    public Func<string, CancellationToken, Task>? RunView { get; set; }

    /// <summary>The temporary directory that takes the files of views; null outside tests.</summary>
    public string? Directory { get; set; }

    public static TestHooks Of(ActorSystem system) => (TestHooks)system.RegisterExtension(new Provider());

    private sealed class Provider : ExtensionIdProvider<TestHooks>
    {
        public override TestHooks CreateExtension(ExtendedActorSystem system) => new();
    }
}
