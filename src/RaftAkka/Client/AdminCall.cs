namespace RaftAkka.Client;

/// <summary>A request that has a <see cref="RequestActor"/> of its own. Its first outcome counts.</summary>
internal abstract class AdminCall<TResult>(TimeSpan timeout) : IFacadeRequest
{
    private readonly TaskCompletionSource<TResult> _outcome =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private CancellationTokenRegistration _registration;

    public TimeSpan Timeout => timeout;

    public Task<TResult> Outcome => _outcome.Task;

    public abstract void Refuse(string reason);

    public void Deny(string reason) => Fail(new NotPermittedException(reason));

    public void Complete(TResult result)
    {
        if (_outcome.TrySetResult(result)) _registration.Unregister();
    }

    public void Fail(Exception failure)
    {
        if (_outcome.TrySetException(failure)) _registration.Unregister();
    }

    /// <summary>Lets a token end the call. Call it once, before the call is submitted.</summary>
    public void CancelWith(CancellationToken token) =>
        _registration = token.UnsafeRegister(_ => Cancel(token), null);

    protected virtual void Cancel(CancellationToken token) => _outcome.TrySetCanceled(token);
}
