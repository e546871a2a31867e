using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Reading;

/// <summary>How one call waits.</summary>
/// <param name="IsAsync">
/// False if the call blocks its thread, so all its tasks complete synchronously.
/// </param>
/// <param name="Token">Ends an asynchronous wait.</param>
internal readonly record struct WaitMode(bool IsAsync, CancellationToken Token = default)
{
    public static readonly WaitMode Blocking = new(IsAsync: false);
}

/// <summary>Gives the queries of one view their file.</summary>
/// <param name="name">The view's name.</param>
/// <param name="wait">Waits for a file, which may be stale if the first argument says so.</param>
/// <param name="slots">Shared by the views of an actor system.</param>
/// <param name="timeout">The longest wait for a slot or a permit.</param>
/// <param name="refuse">Creates the exception for a query whose wait has timed out, from its message.</param>
internal sealed class QuerySource(
    string name, Func<bool, WaitMode, ValueTask<SharedFile>> wait, QuerySlots slots, TimeSpan timeout,
    Func<string, Exception> refuse)
{
    private static readonly ConditionalWeakTable<DbContext, HashSet<Allowance>> Stale = [];
    private static readonly AsyncLocal<bool> InHandler = new();

    public string Name => name;

    public QuerySlots Slots => slots;

    public TimeSpan Timeout => timeout;

    public static IDisposable AllowStaleReads(DbContext context)
    {
        var allowance = new Allowance(Stale.GetOrCreateValue(context));
        allowance.Open.Add(allowance);
        return allowance;
    }

    public static bool AllowsStaleReads(DbContext context) =>
        Stale.TryGetValue(context, out var allowances) && allowances.Count > 0;

    /// <summary>Refuses all queries of views until the calling asynchronous method ends.</summary>
    public static void EnterHandler() => InHandler.Value = true;

    /// <exception cref="InvalidOperationException">The caller is a view's handler.</exception>
    public ValueTask<SharedFile> WaitAsync(bool allowsStale, WaitMode mode) => InHandler.Value
        ? throw new InvalidOperationException(
            $"A view's handler queries the view '{name}', whose rows at that moment differ between "
            + "instances. Use only the context that HandleAsync gets, and inject none.")
        : wait(allowsStale, mode);

    public Exception Busy() => refuse(
        $"The view '{name}' has refused a query, because slow queries have kept it waiting for up to "
        + $"{timeout:c}. This instance runs {slots.Count} of them at a time. Try again later, or add an "
        + "index for them.");

    private sealed class Allowance(HashSet<Allowance> open) : IDisposable
    {
        public HashSet<Allowance> Open => open;

        public void Dispose() => open.Remove(this);
    }
}
