using System.Net;
using System.Net.Sockets;
using RaftAkka.Dispatch;
using RaftAkka.Inbound;
using RaftAkka.Platform;

namespace RaftAkka.Tcp;

/// <summary>
/// Reserves the last quarter of the process's file descriptors, so that clients cannot use them up. A new
/// socket gets the lowest free descriptor, so its number tells how many the whole process uses, and nothing
/// has to be counted. Each port has one of these objects. Thread-safe.
/// </summary>
/// <param name="limit">Returns the process's limit for open files, which can change.</param>
/// <param name="warnings">The log for refused connections; null for none.</param>
internal sealed class FileReserve(Func<long> limit, RemoteWarnings? warnings)
{
    private const long ReservedMax = 2048;

    // The connections in the reserve that a later one may displace, oldest first. Also the lock.
    private readonly List<(IPAddress Host, Socket Socket)> _guests = [];

    /// <summary>Called before the socket of a displaced connection is closed.</summary>
    public Action<Socket>? Displacing { get; init; }

    private long Reserved => Math.Min(limit() / 4, ReservedMax);

    /// <summary>Why a connection must be closed; null if it may stay open.</summary>
    /// <param name="socket">An accepted socket.</param>
    /// <param name="share">The fraction of the reserve that this kind of connection may use.</param>
    public string? RefusalOf(Socket socket, double share = 0) =>
        socket.SafeHandle.DangerousGetHandle() < limit() - (long)(Reserved * (1 - share)) ? null : Reason;

    private string Reason =>
        $"the process is near its limit of {limit()} open files, and keeps the last {Reserved} for its data "
        + "and for other servers. Raise the limit (ulimit -n, systemd's LimitNOFILE)";

    /// <summary>
    /// Admits a new connection even into the reserve, because it may come from a server or a health check.
    /// Only a few such connections fit. Each further one evicts the oldest connection of the host that has
    /// the most, so idle connections cannot lock others out.
    /// </summary>
    /// <returns>Why the connection is refused; null if it is admitted.</returns>
    public string? TryAddGuest(Socket socket, IPAddress host)
    {
        if (RefusalOf(socket) is null) return null;
        if (RefusalOf(socket, share: 0.75) is { } refusal) return refusal;

        (IPAddress Host, Socket Socket) oldest;
        lock (_guests)
        {
            _guests.RemoveAll(guest => guest.Socket.SafeHandle.IsClosed);
            _guests.Add((host, socket));
            if (_guests.Count <= Math.Max(1, Reserved / 8)) return null;

            oldest = _guests.GroupBy(guest => guest.Host).MaxBy(ofHost => ofHost.Count())!.First();
            _guests.Remove(oldest);
        }

        warnings?.Warn(oldest.Host, $"A connection from {oldest.Host} was closed: {Reason}.");
        Displacing?.Invoke(oldest.Socket);
        oldest.Socket.Dispose();   // At once, or a burst would use descriptors faster than they are freed.
        SocketThreads.OnDisposed(oldest.Socket);   // Wakes its TLS handshake, if one is waiting.
        return null;
    }

    /// <summary>
    /// The warning for a failed accept. .NET's own message blames the system's limit even if the process's
    /// limit was reached.
    /// </summary>
    public static string AcceptFailure(Exception e) => "Could not accept a connection; retrying: "
        + (e is SocketException { SocketErrorCode: SocketError.TooManyOpenSockets }
            ? $"too many open files. Raise the process's limit of {LibC.OpenFilesMax()} (ulimit -n, "
                + "systemd's LimitNOFILE), or the system's (sysctl fs.file-max)."
            : e.Message);

    /// <summary>Protects a connection from being displaced.</summary>
    public void Keep(Socket socket)
    {
        lock (_guests) _guests.RemoveAll(guest => guest.Socket == socket);
    }
}
