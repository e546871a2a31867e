using System.Text;
using Akka.Event;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Cluster.Projections;

/// <summary>What the workers of a projection share in one process.</summary>
/// <param name="Name">The projection's name.</param>
/// <param name="Options">Its valid options.</param>
/// <param name="NewHandler">
/// Creates a worker's handler, and the scope to dispose when the worker is done with it.
/// </param>
/// <param name="Client">Its journal.</param>
/// <param name="Payloads">The journal's serializers.</param>
/// <param name="Adapters">The journal's event adapters.</param>
/// <param name="Log">The application's log.</param>
internal sealed record ProjectionPlan(
    string Name, ProjectionOptions Options, Func<(IProjectionHandler, IAsyncDisposable?)> NewHandler,
    ProjectionClient Client, Payloads Payloads, EventAdapters Adapters, ILoggingAdapter Log)
    : HandlerPlan("projection", Name, Options.Limits, Options.FilterFor(Payloads, Adapters, Log), Log)
{
    public byte[] Key { get; } = ProjectionClient.KeyOf(Name);

    public byte[] Tag { get; } = Options.TagBytes;

    /// <summary>The writer id of the events that the projection emits.</summary>
    public string Writer { get; } =
        Encoding.UTF8.GetString(ProjectionRecord.WriterOf(ProjectionClient.KeyOf(Name)));

    public override int? AttemptsMax => Options.OnFailure == ProjectionFailure.Skip ? Options.Attempts : null;

    /// <summary>Validates a change, and encodes it as one edit for the projection's journal.</summary>
    public Func<ReminderChange, byte[]> EncodeReminder { get; init; } =
        static _ => throw new InvalidOperationException("This projection has no reminders.");

    /// <summary>Null if the application has no aggregates.</summary>
    public IAggregateRecipients? Aggregates { get; init; }

    /// <summary>
    /// The last error of a worker that was not about an event; null once an offset is stored.
    /// </summary>
    public string? WorkerError { get; set; }

    /// <summary>
    /// Whether a journal below level 7 has reported a data loss to a worker. Such a journal reports it only
    /// once.
    /// </summary>
    public bool HasTakenLoss { get; set; }

    /// <summary>Whether the catalog lets this release run the projection; null in the simulator.</summary>
    public ReleaseGate? Release { get; set; }

    public ClassWaits Waits => LazyInitializer.EnsureInitialized(ref field, () => new ClassWaits(this));

    /// <summary>The simulator replaces it.</summary>
    public Random Random { get; init; } = Random.Shared;

    public override string CureFor(PendingEvent stuck) =>
        $"To pass over it, run 'raftakka-journal projections skip {Name} {stuck.Offset}'.";

    public override string Subject(int worker) => $"Worker {worker} of the projection {Name}";
}
