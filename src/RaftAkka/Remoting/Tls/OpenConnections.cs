using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;

namespace RaftAkka.Tls;

/// <summary>A connection whose other side has presented a certificate.</summary>
/// <param name="Peer">That certificate.</param>
/// <param name="IsOpen">Whether the connection is still open.</param>
/// <param name="Close">Closes the connection, and logs the given reason.</param>
/// <param name="CallsApplication">
/// Whether it was accepted at a port that serves the application's actors.
/// </param>
internal sealed record OpenConnection(
    PeerCertificate Peer, Func<bool> IsOpen, Action<string> Close, bool CallsApplication = false);

/// <summary>
/// The connections of an actor system and its endpoints that were authenticated with a certificate. Closes
/// those whose certificate is no longer trusted. Thread-safe.
/// </summary>
internal sealed class OpenConnections(IScheduler scheduler, ILoggingAdapter log)
{
    /// <summary>
    /// Longer than the credential store's interval, so that each check reads the files again.
    /// </summary>
    public static readonly TimeSpan CheckInterval = 2 * TlsCredentialStore.CheckInterval;

    private readonly ConcurrentDictionary<OpenConnection, bool> _open = [];
    private readonly ConcurrentQueue<RemotingAdmission> _admissions = [];
    private int _hasTimer;
    private int _isChecking;

    /// <summary>Call after the handshake, and before Akka.Remote reads from the connection.</summary>
    public void Add(OpenConnection connection)
    {
        _open[connection] = true;
        foreach (var admission in _admissions) Apply(admission, connection);

        // The timer ends with the actor system.
        if (Interlocked.Exchange(ref _hasTimer, 1) == 0) scheduler.RunOnPoolEvery(CheckInterval, Check, log);
    }

    /// <summary>
    /// Applies an admission rule to current and future connections. Call when Raft starts in an application
    /// whose remoting port is already open.
    /// </summary>
    public void Restrict(RemotingAdmission admission)
    {
        _admissions.Enqueue(admission);
        foreach (var connection in _open.Keys) Apply(admission, connection);
    }

    private void Apply(RemotingAdmission admission, OpenConnection connection)
    {
        if (connection.CallsApplication) CloseFor(connection.Peer.Judge(admission.RefusalOf), connection);
    }

    private void Check()
    {
        if (Interlocked.Exchange(ref _isChecking, 1) == 1) return;   // The files may be on a slow volume.
        try
        {
            foreach (var connection in _open.Keys)
            {
                if (connection.IsOpen()) CloseFor(connection.Peer.Recheck(), connection);
                else _open.TryRemove(connection, out _);
            }
        }
        finally
        {
            Volatile.Write(ref _isChecking, 0);
        }
    }

    private void CloseFor(string? refusal, OpenConnection connection)
    {
        if (refusal is not null && _open.TryRemove(connection, out _)) connection.Close(refusal);
    }
}
