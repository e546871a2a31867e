using System.Text;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>One handler of a projection's worker. It gets a context for each event.</summary>
internal sealed class WorkerHandler(ProjectionPlan plan, int worker) : ScopedHandler(plan, worker)
{
    private IProjectionHandler? _handler;
    private volatile ProjectionContext? _context;

    protected override string AbandonedText => "It can store nothing, and a pause waits for it. Let handlers "
        + "heed the context's CancellationToken.";

    protected override IAsyncDisposable? Create()
    {
        (_handler, var scope) = plan.NewHandler();
        return scope;
    }

    protected override async Task<HandledEvent?> HandleAsync(PendingEvent pending, CancellationToken token)
    {
        if (pending.IsNotice)
        {
            if (_handler is IErasingProjectionHandler erasing)
                await erasing.EraseAsync(Encoding.UTF8.GetString(pending.ReadId()), token)
                    .ConfigureAwait(false);
            return new HandledEvent(pending, Effects: [], Bytes: 0, ReminderEdits: 0);
        }

        var effects = new EventEffects(plan, pending);
        var context = new ProjectionContext(token) { Effects = effects };
        _context = context;
        var isHandled = false;
        try
        {
            foreach (var envelope in plan.Waits.Check(pending, PartsOf(pending)))
            {
                token.ThrowIfCancellationRequested();
                if (plan.Types.Includes(envelope.Event))
                {
                    isHandled = true;
                    await _handler!.HandleAsync(envelope, context).ConfigureAwait(false);
                }

                context.EndPart();
            }
        }
        finally
        {
            context.Close();
        }

        return isHandled ? effects.Finish() : null;
    }

    protected override void OnAbandoned() => _context?.Close();
}
