using RaftAkka.Access;
using RaftAkka.Etcd.Auth;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// The caller of one call. Its rights come from the endpoint's copy of the accounts, which may be stale. So
/// the leader is consulted before a refusal, and a permitted request carries a <see cref="Guard"/>.
/// </summary>
/// <param name="backend">The endpoint's client and accounts.</param>
/// <param name="origin">The connection.</param>
/// <param name="token">The call's token; null if it has none.</param>
/// <param name="isLasting">Whether the call can outlast its rights, and then has to end.</param>
/// <param name="timeout">How long the call waits for the endpoint to open.</param>
internal sealed class EndpointCaller(
    Backend backend, CallOrigin origin, string? token, bool isLasting, TimeSpan timeout) : IDisposable
{
    private readonly long _began = Authenticator.Now;
    private Rights _rights = Find(backend, origin, token, Authenticator.Now);

    public CallOrigin Origin => origin;

    /// <summary>The rights of a lasting call, once it is admitted; otherwise null.</summary>
    public LastingRights? Lasting { get; private set; }

    public bool IsGuest => _rights.IsGuest;

    /// <summary>The rights now.</summary>
    public Rights Rights
    {
        get
        {
            backend.Auth.Update();
            if (Lasting is not null) return Lasting.Current;
            return _rights.Outdated.IsCancellationRequested ? _rights = Find() : _rights;
        }
    }

    /// <summary>Determines the caller's rights at the start of a call. Most calls do not wait here.</summary>
    public async ValueTask AdmitAsync(Admission admission, CancellationToken stop)
    {
        if (admission == Admission.Login && (!IsGuest || _rights.Refusal is not null)) return;

        // Wait for the endpoint to open, because a restarted server has only its snapshot until a leader
        // commits the rest of its log. A server that has never had a leader has no data, and SendAsync checks
        // the replies that it gets from other servers.
        var isOpen = backend.Opened.IsCompletedSuccessfully || backend.Options.SkipAuth;
        if (!isOpen && (admission == Admission.Unguarded
            || (admission == Admission.Guarded && backend.Member.View.Term != Term.Zero)))
        {
            await backend.Opened.WaitAsync(timeout, stop);
            _rights = Find();
        }

        var mayLag = admission switch
        {
            Admission.Unguarded => true,
            Admission.Local =>
                !_rights.Has(Roles.Client) || (!isOpen && backend.Member.View.Leader is not null),
            _ => IsGuest,
        };
        if (mayLag)
        {
            await backend.CatchUpAsync(stop);
            _rights = Find();
        }

        var isAdmitted = admission switch
        {
            Admission.Login => !IsGuest || _rights.Refusal is not null,
            Admission.Local => _rights.Has(Roles.Client),
            _ => !IsGuest,
        };
        if (!isAdmitted) throw _rights.Denial;
        if (isLasting) Lasting = new LastingRights(_rights, Find);
    }

    /// <summary>Gets the rights from the leader's accounts.</summary>
    public async Task RefreshAsync(CancellationToken stop)
    {
        await backend.Opened.WaitAsync(timeout, stop);
        await backend.Records.RefreshAsync(stop);
        _rights = Find();
    }

    /// <summary>Asks the leader for newer rights, if there is one and the caller lacks a role.</summary>
    public async Task CatchUpForAsync(Roles role, CancellationToken stop)
    {
        if (Rights.Has(role)) return;

        await backend.CatchUpAsync(stop);
        _rights = Find();
    }

    public void Require(Roles role)
    {
        if (Rights is var rights && !rights.Has(role)) throw rights.Denial;
    }

    /// <summary>The one check of a request to the store, for users and for certificates.</summary>
    public void Check(Roles role, ReadOnlySpan<byte> request)
    {
        if (Rights is var rights && !rights.Permit(role, request)) throw rights.Denial;
    }

    /// <summary>As <c>Check</c>, but fetches the leader's accounts before it refuses a user.</summary>
    public async ValueTask CheckAsync(Roles role, byte[] request, CancellationToken stop)
    {
        if (Rights is { User: not null } known && !known.Permit(role, request))
            await backend.CatchUpAsync(stop);
        Check(role, request);
    }

    /// <summary>
    /// Checks a request and sends it. If the store has newer accounts, it checks and sends it again.
    /// </summary>
    public async ValueTask<ReadOnlyMemory<byte>> SendAsync(
        Roles role, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>> send,
        CancellationToken stop)
    {
        for (var mayLag = true; ; mayLag = false)
        {
            var (version, rights) = (backend.Auth.Update(), Rights);
            var isPermitted = rights.Permit(role, request.Span);
            if (!isPermitted || backend.Alarms.Forbid(request.Span))
            {
                if (!isPermitted && (rights.User is null || !mayLag)) throw rights.Denial;
                if (!mayLag) throw EtcdErrors.NoSpace;
                await backend.CatchUpAsync(stop);
                continue;
            }

            var ofLeases = rights.LeaseKeys is { } keys && Guard.LeasesOf(request.Span).Any() ? keys : null;
            var reply =
                await send(version == 0 ? request : new Guard(version, ofLeases).Around(request.Span));
            if (Guard.NewerVersionIn(reply) is { } newer) await backend.Records.CatchUpAsync(newer, stop);
            else if (version > 0 || role != Roles.Read || backend.Auth.Update() == 0) return reply;
        }
    }

    public void Dispose() => Lasting?.Dispose();

    private Rights Find() => Find(backend, origin, token, _began);

    private static Rights Find(Backend backend, CallOrigin origin, string? token, long began)
    {
        backend.Auth.Update();
        return backend.Auth.RightsOf(origin, token, began);
    }
}
