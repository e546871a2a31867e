using System.Runtime.InteropServices;
using System.Security.Cryptography;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Client.Connections;

/// <summary>
/// The session in which the client sends its commands. The client registers one with its first command, and another when
/// the servers have expired it.
/// </summary>
/// <param name="context">The objects that the client's parts share.</param>
/// <param name="backoff">How long to wait before another try.</param>
/// <param name="drawToken">Creates a session's token, which is unique and cannot be guessed.</param>
internal sealed class CommandSession(ClientContext context, Backoff backoff, Func<SessionToken> drawToken)
{
    private const int UrgentNumbersMin = 512;

    private Registration? _registration;
    private int _lossesInARow;

    /// <summary>The session; null while there is none.</summary>
    public OpenSession? Current { get; private set; }

    /// <summary>The session's id, or <see cref="SessionId.None"/>.</summary>
    public SessionId Id => Current?.Id ?? SessionId.None;

    /// <summary>The unfinished registration; null if there is none.</summary>
    public PendingRequest? Pending => _registration;

    /// <summary>Registers a session, unless a registration is in progress.</summary>
    public void Register(Connection leader)
    {
        if (_registration is not null) return;

        _registration = new Registration(drawToken(), context.LastRequest);

        // Sessions that expire as soon as they are registered would otherwise be registered in a tight loop.
        if (_lossesInARow > 1) _registration.RetryAt(context.Now + backoff.After(_lossesInARow));
        else Send(leader, _registration);
    }

    /// <summary>Sends the unfinished registration, if any, to a new leader.</summary>
    public void Resend(Connection leader)
    {
        if (_registration is { } registration) Send(leader, registration);
    }

    public void ResendIfDue(Connection leader)
    {
        if (_registration is { } registration && registration.IsDue(context.Now)) Send(leader, registration);
    }

    /// <summary>Call when a server has registered a session.</summary>
    /// <returns>Whether it is the client's session now; one of an earlier registration is not used, and expires.</returns>
    public bool TryOpen(SessionRegistered registered)
    {
        if (_registration is not { } registration || registered.Batch <= registration.LastEarlierRequest) return false;

        _registration = null;
        var span = Math.Min(context.Settings.CallsInFlightMax, SessionTable.ResultsMax - UrgentNumbersMin);
        Current = new OpenSession(
            new SessionId(registered.Session.Value, registration.Token), span, reserve: SessionTable.ResultsMax - span);
        return true;
    }

    /// <summary>Schedules the next try if the refusal concerns the registration.</summary>
    public bool TryHandleRefusal(BatchRefused refused, bool isBusy)
    {
        if (_registration is not { } registration || registration.LatestTry != refused.Batch) return false;

        registration.RetryAt(context.Now + (isBusy ? backoff.After(registration.Refusals) : TimeSpan.Zero));
        return true;
    }

    /// <summary>Ends the registration if the refusal concerns it. The next command starts another one.</summary>
    public bool TryEndRegistration(BatchRefused refused)
    {
        if (_registration is not { } registration || registration.LatestTry != refused.Batch) return false;

        _registration = null;
        return true;
    }

    /// <summary>Call when a call got its result.</summary>
    public void OnResult() => _lossesInARow = 0;

    /// <summary>Call when the servers have expired a session. Commands of earlier sessions may report this late.</summary>
    public void OnExpired(OpenSession? expired)
    {
        if (TryLeave(expired)) context.Events.SessionExpired(expired!.Id);
    }

    /// <summary>Call when another program uses the session. Answers may then be meant for that program.</summary>
    public void OnShared(OpenSession? shared)
    {
        if (TryLeave(shared)) context.Events.SessionIsShared(shared!.Id);
    }

    /// <summary>Creates a session's token, which is unique and cannot be guessed.</summary>
    public static SessionToken DrawToken()
    {
        Span<ulong> bits = stackalloc ulong[2];
        RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(bits));
        return new SessionToken(bits[0], bits[1]);
    }

    private bool TryLeave(OpenSession? left)
    {
        if (left is null || left != Current) return false;

        Current = null;
        _lossesInARow++;
        return true;
    }

    private void Send(Connection leader, Registration registration)
    {
        var number = context.NextRequest();
        registration.OnSent(number, context.Now);
        leader.Tell(new RegisterSession(number, registration.Token));
    }

    /// <summary>An unfinished registration.</summary>
    /// <param name="token">The token of the new session.</param>
    /// <param name="lastEarlierRequest">The number of the last request before it.</param>
    private sealed class Registration(SessionToken token, long lastEarlierRequest) : PendingRequest
    {
        public SessionToken Token { get; } = token;

        public long LastEarlierRequest { get; } = lastEarlierRequest;
    }
}
