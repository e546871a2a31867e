namespace RaftAkka.KeyValue.Recipes;

/// <summary>Waits that never move to another thread.</summary>
internal static class InlineWaits
{
    /// <summary>Waits for a signal. The token cancels the signal itself, so its sender notices.</summary>
    public static async Task WaitInlineAsync(this TaskCompletionSource signal, CancellationToken stop)
    {
        using var canceling = stop.Register(() => signal.TrySetCanceled(stop));
        await signal.Task.ConfigureAwait(false);
    }
}
