using Grpc.Core;

namespace RaftAkka.Etcd.Auth;

/// <summary>
/// The rights of a stream or of a waiting lock. They follow each change of the accounts, and end the call
/// only if its caller is no longer known, or has lost a right that the call is using. Thread-safe.
/// </summary>
internal sealed class LastingRights : IDisposable
{
    private readonly Func<Rights> _find;
    private readonly Lock _gate = new();
    private readonly LinkedList<Predicate<Rights>> _needs = [];

    // A source without a timer needs no disposal.
    private readonly CancellationTokenSource _ended = new();
    private volatile Rights _rights;
    private CancellationTokenRegistration _onOutdated;
    private bool _isDisposed;

    /// <param name="first">The rights with which the call was admitted.</param>
    /// <param name="find">Returns the caller's rights by the newest accounts.</param>
    public LastingRights(Rights first, Func<Rights> find)
    {
        (_rights, _find) = (first, find);
        lock (_gate) Adopt(first);
    }

    /// <summary>Canceled when the call must end with <see cref="Error"/>.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Why the call has ended; null while it may continue.</summary>
    public Status? Error { get; private set; }

    /// <summary>The rights now. Throws if the call has ended.</summary>
    public Rights Current
    {
        get
        {
            if (_rights.Outdated.IsCancellationRequested) Follow();
            return Ended.IsCancellationRequested ? throw new RpcException(Error!.Value) : _rights;
        }
    }

    /// <summary>Ends the call as soon as a condition fails, until the result is disposed.</summary>
    public IDisposable Need(Predicate<Rights> condition)
    {
        lock (_gate)
        {
            // The accounts may have changed since the call checked the same.
            if (!condition(_rights)) End("permission denied");
            return new Needed(this, _needs.AddLast(condition));
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _onOutdated.Unregister();
        }
    }

    private void Follow()
    {
        lock (_gate)
        {
            if (Error is not null || !_rights.Outdated.IsCancellationRequested) return;

            var next = _find();
            if (next.IsGuest) End("invalid auth token");
            else if (_needs.All(condition => condition(next))) Adopt(next);
            else End("permission denied");
        }
    }

    private void Adopt(Rights next)
    {
        _rights = next;
        if (_isDisposed) return;

        // If these rights are outdated already, the callback runs at once and adopts later ones.
        var registration = next.Outdated.UnsafeRegister(own => ((LastingRights)own!).Follow(), this);
        if (ReferenceEquals(_rights, next)) _onOutdated = registration;
    }

    // After this code, etcd's clients log in again, and resume the watchers that they may still have.
    private void End(string reason)
    {
        Error ??= AuthErrors.Of(StatusCode.Unavailable, reason).Status;
        _ = _ended.CancelAsync();   // It runs the callbacks outside the lock.
    }

    private sealed class Needed(LastingRights rights, LinkedListNode<Predicate<Rights>> node) : IDisposable
    {
        public void Dispose()
        {
            lock (rights._gate) node.List?.Remove(node);
        }
    }
}
