namespace RaftAkka.Client;

/// <summary>
/// Makes calls wait in the client's <see cref="Backlog"/>, where other calls are refused by a busy client.
/// </summary>
/// <remarks>
/// The choice flows with the execution context, because it has to pass through typed clients and through the
/// application's own wrappers of <see cref="IRaftClient"/>. Long polls and urgent commands never queue.
/// </remarks>
internal sealed record Queueing
{
    private static readonly AsyncLocal<Queueing?> Ambient = new();

    /// <summary>The time in the backlog counts against the call's timeout.</summary>
    public static Queueing WithinTimeout { get; } = new();

    /// <summary>Only the call's token ends the wait. The timeout begins when the call is admitted.</summary>
    public static Queueing BeforeTimeout { get; } = new() { DelaysTimeout = true };

    /// <summary>How a call that is made now queues; null if it does not.</summary>
    public static Queueing? Current => Ambient.Value;

    /// <summary>The lane of the calls' sender; null if they have none.</summary>
    public Backlog.Lane? Lane { get; init; }

    public bool DelaysTimeout { get; private init; }

    /// <summary>Whether a call that was sent ignores its token, so its caller learns the outcome.</summary>
    public bool CancelsOnlyUnsent { get; init; }

    /// <summary>The commands end when this has an obstacle; null if they need no permit.</summary>
    public ISendPermit? Permit { get; init; }

    /// <summary>Runs a function whose calls to the cluster queue.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> calls)
    {
        using (Enter()) return calls();
    }

    /// <summary>Makes calls queue until the result is disposed.</summary>
    public Scope Enter()
    {
        var scope = new Scope(Ambient.Value);
        Ambient.Value = this;
        return scope;
    }

    /// <summary>Returns to the earlier choice.</summary>
    internal readonly ref struct Scope(Queueing? outer)
    {
        public void Dispose() => Ambient.Value = outer;
    }
}
