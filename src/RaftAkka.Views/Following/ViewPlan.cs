using Akka.Event;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>The methods of one instance of the application's handler.</summary>
/// <param name="HandleAsync">Handles an event.</param>
/// <param name="EraseAsync">Removes an id; null if the handler cannot.</param>
/// <param name="Scope">The scope to dispose when the handler is no longer used.</param>
internal sealed record HandlerCalls(
    Func<EventEnvelope, DbContext, CancellationToken, Task> HandleAsync,
    Func<string, DbContext, CancellationToken, Task>? EraseAsync, IAsyncDisposable? Scope)
{
    /// <summary>Handles several events; null if the handler cannot.</summary>
    public Func<IReadOnlyList<EventEnvelope>, DbContext, CancellationToken, Task>? HandleBatchAsync
    {
        get;
        init;
    }
}

/// <summary>The resolved settings and dependencies of one view in one process.</summary>
internal sealed record ViewPlan(string Name, HandlerLimits Limits, EventTypeFilter Types, ILoggingAdapter Log)
    : HandlerPlan("view", Name, Limits, Types, Log)
{
    public required byte[] Key { get; init; }

    public required ViewSelection Selection { get; init; }

    public required int Version { get; init; }

    public required bool AcceptsGaps { get; init; }

    /// <summary>The full path of its folder.</summary>
    public required string Folder { get; init; }

    public required ViewDisk Disk { get; init; }

    public required FileLayout Layout { get; init; }

    public required Func<JournalClient> Journal { get; init; }

    /// <summary>Whether the catalog lets this release run the view; null in the simulator.</summary>
    public ReleaseGate? Release { get; set; }

    /// <summary>
    /// Maps the copy id that is stored in the folder to one that identifies this process's server.
    /// </summary>
    public required Func<byte[], byte[]> CopyIdNow { get; init; }

    /// <summary>Creates the context of each <see cref="FileConnection"/>.</summary>
    public required ContextSource Contexts { get; init; }

    public required InterceptorFailures Interceptors { get; init; }

    public required Func<HandlerCalls> NewHandler { get; init; }

    public required bool CanErase { get; init; }

    public required bool TakesBatches { get; init; }

    public required TimeSpan BatchTimeMax { get; init; }

    public override string CureFor(PendingEvent stuck) => EraseNotices.IsNotice(stuck.Record.Span)
        ? "A view cannot skip an erase: if that lasts, deploy a release whose EraseAsync gets past it."
        : "If the event is the cause, deploy a release that handles it, or run "
            + $"'raftakka-journal views skip {Name} {stuck.Offset}'. Add --later-events to skip the rest of "
            + "its id, too.";

    public override string Subject(int worker) => $"The view {Name}";

    public override void Queue(Action work) => ViewThreads.Queue(work);

    public async Task<ViewPage> ReadAsync(ViewPosition position, long after, CancellationToken stop)
    {
        await Journal().PassAsync(Release, stop).ConfigureAwait(false);
        return await Journal().QueryAsync(new ReadView(Key, Selection.Encode(), position, after), stop)
            .ConfigureAwait(false);
    }
}
