using System.Security.Cryptography;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.TestKit.Checks;

/// <summary>
/// Checks that all servers have the same sessions at the same log index. Reports must agree on the count and the cluster
/// time, and snapshots of the same entry on every byte of the table.
/// </summary>
internal sealed class SessionChecks(Violations violations)
{
    private readonly Dictionary<LogIndex, (ServerId By, SessionsNow Sessions)> _reports = [];
    private readonly Dictionary<LogIndex, (ServerId By, string Digest)> _tables = [];

    private LogIndex _last;

    /// <summary>Cluster time, after the last entry that any server has reported.</summary>
    public TimeSpan Time { get; private set; }

    /// <summary>The number of sessions after the last entry that any server has reported.</summary>
    public int Count { get; private set; }

    /// <summary>The highest number of sessions so far.</summary>
    public int CountMax { get; private set; }

    /// <summary>How often two servers were compared.</summary>
    public int Compared { get; private set; }

    /// <summary>Call when a machine reports its sessions after an entry.</summary>
    public void OnReport(ServerId server, LogIndex through, SessionsNow sessions)
    {
        if (through > _last) (_last, Count, Time) = (through, sessions.Count, sessions.Time);
        CountMax = Math.Max(CountMax, sessions.Count);
        if (_reports.TryAdd(through, (server, sessions))) return;

        Compared++;
        var first = _reports[through];
        violations.Require(first.Sessions == sessions, "sessions expire alike on all servers",
            $"after entry {through}, {first.By} has {first.Sessions}, and {server} has {sessions}");
    }

    /// <summary>A machine was captured, and its table of sessions with it.</summary>
    public void OnCapture(ServerId server, SnapshotHead head, ISnapshotSource sessions)
    {
        var bytes = new MemoryStream();
        sessions.WriteTo(bytes);
        var (index, digest) = (head.Last.Index, Convert.ToHexString(SHA256.HashData(bytes.ToArray())));
        if (_tables.TryAdd(index, (server, digest))) return;

        var first = _tables[index];
        violations.Require(first.Digest == digest, "sessions are the same on all servers",
            $"at entry {index}, the tables of sessions of {first.By} and {server} differ");
    }
}
