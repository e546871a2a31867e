using Akka.Event;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;

namespace RaftAkka.Tool.Node;

/// <summary>
/// Decides which events the log omits, except at level debug. Events of Raft are never omitted. Akka's own events are
/// only logged as warnings and errors, and not too often: the transport logs every failed attempt to reach a peer or
/// client, so an unknown client could fill the disk with its messages.
/// </summary>
internal sealed class LogFilter(TimeProvider clock)
{
    private const int KindsMax = 256;
    private const int KindLength = 24;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, long> _lastLogged = new(StringComparer.Ordinal);

    /// <summary>Whether to omit an event.</summary>
    /// <param name="level">The level of the event.</param>
    /// <param name="source">The source of the event: a path for actors.</param>
    /// <param name="message">The text of the event.</param>
    public bool Suppresses(LogLevel level, string source, string message)
    {
        // Only the actors of Raft are below /user.
        if (source.Contains("/user/", StringComparison.Ordinal)) return false;

        // Raft's transport limits its own warnings for each host. A limit by their first words would let one host hide all others.
        if (level < LogLevel.ErrorLevel && source.StartsWith(nameof(TcpTransport), StringComparison.Ordinal)) return false;
        if (level < LogLevel.WarningLevel) return true;
        if (RemotingNoise.Includes(message)) return true;

        if (_lastLogged.Count >= KindsMax) _lastLogged.Clear();
        var kind = message.Length > KindLength ? message[..KindLength] : message;
        var now = clock.GetTimestamp();
        if (_lastLogged.TryGetValue(kind, out var last) && clock.GetElapsedTime(last, now) < Pause) return true;

        _lastLogged[kind] = now;
        return false;
    }
}
