using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>
/// The servers that answer queries for which the client needs no leader: stale ones, and all of them with
/// <see cref="ReadFrom.Any"/>. Those queries are answered while no leader is known, too.
/// </summary>
internal sealed class Readers(ClientContext context, OpenCalls calls, OpenBatches batches, CommandSession session, LastError error)
{
    private static readonly TimeSpan ConnectInterval = TimeSpan.FromSeconds(1);

    // Longer than two polls wait for their answers, so that a third try avoids both of their servers.
    private static readonly TimeSpan SilenceMemory = TimeSpan.FromSeconds(30);

    // Every server that has accepted the client; or only the leader, if there is one and queries go to leaders.
    private readonly SortedDictionary<ServerId, Connection> _readers = [];

    // By id, because a server that answers no query may still accept each new connection.
    private readonly Dictionary<ServerId, TimeSpan> _silentAt = [];
    private TimeSpan _nextConnect;
    private long _readsSent;

    /// <summary>Whether the settings let every server answer linearizable queries.</summary>
    public bool AnswerAllQueries => context.Settings.ReadFrom == ReadFrom.Any;

    /// <summary>Whether a server is one of those that answer.</summary>
    public bool Has(Connection server) => _readers.GetValueOrDefault(server.Server) is { } known && known.Session.Equals(server.Session);

    /// <summary>The server that has waited longest for a query, whatever it has to do; null if there is none.</summary>
    public Connection? NextInTurn()
    {
        var next = _readers.Values.MinBy(reader => (IsAvoided(reader), WasSilent(reader), reader.LastRead));
        if (next is not null) next.LastRead = ++_readsSent;
        return next;
    }

    /// <summary>Prefers other servers for polls for a while.</summary>
    /// <returns>Whether there is one.</returns>
    public bool TryAvoid(Connection server, TimeSpan until)
    {
        server.AvoidedUntil = until;
        return !_readers.Values.All(IsAvoided);
    }

    /// <summary>Prefers other servers for polls and for repeated queries for a while.</summary>
    public void OnSilent(ServerId server) => _silentAt[server] = context.Now;

    public void Add(Connection reader)
    {
        if (_readers.TryGetValue(reader.Server, out var known) && known.Session.Equals(reader.Session)) return;

        // It joins the end of the line, or servers that connect again and again would take every turn.
        reader.LastRead = _readsSent;
        _readers[reader.Server] = reader;
        context.ScheduleFlush();
    }

    public void OnLeaderFound(Connection leader)
    {
        if (!AnswerAllQueries) _readers.Clear();
        _readers[leader.Server] = leader;

        // The search has already asked most other servers, and their answers may still arrive.
        _nextConnect = context.Now + Backoff.Max;
    }

    public void OnLeaderLost(ServerId? leader)
    {
        if (leader is { } lost) Drop(lost);
        if (!AnswerAllQueries) _readers.Clear();
    }

    /// <summary>Sends the queries that wait.</summary>
    public void Flush()
    {
        if (AnswerAllQueries) Send(calls.Queries, ReadConsistency.Linearizable);
        Send(calls.StaleQueries, ReadConsistency.Stale);
    }

    /// <summary>Leaves silent servers, sends their queries to others, and keeps the connections alive.</summary>
    public void OnTick()
    {
        foreach (var batch in batches.ToReaders.ToArray())
        {
            if (_readers.GetValueOrDefault(batch.Reader!.Value)?.IsBusy == true || !batches.TimesOut(batch)) continue;

            error.Set($"{batch.Reader} did not answer in time");
            OnSilent(batch.Reader!.Value);
            Drop(batch.Reader!.Value);
        }

        foreach (var batch in batches.ToReaders.ToArray())
            if (batch.IsDue(context.Now)) Resend(batch);

        if (!AnswerAllQueries) return;

        KeepAlive();
        ConnectToOthers();
    }

    public void OnKeepAliveReply(IActorRef from)
    {
        foreach (var reader in _readers.Values) reader.OnKeepAliveReply(from);
    }

    /// <summary>The connection to an address broke.</summary>
    public void OnDisconnected(Address remote)
    {
        foreach (var reader in _readers.Values.ToArray())
            if (reader.IsAt(remote)) Drop(reader.Server);
    }

    private bool IsAvoided(Connection reader) => reader.AvoidedUntil > context.Now;

    private bool WasSilent(Connection reader) =>
        _silentAt.TryGetValue(reader.Server, out var time) && context.Now - time < SilenceMemory;

    private void Send(WaitingCalls waiting, ReadConsistency consistency)
    {
        while (waiting.Count > 0 && Next(avoid: null) is { } reader)
        {
            if (!batches.TrySendToReader(reader, waiting, consistency)) return;
            reader.LastRead = ++_readsSent;
        }
    }

    private void Resend(OutgoingBatch batch)
    {
        if (Next(avoid: batch.Reader) is not { } reader)
        {
            batch.RetryAt(context.Now + Backoff.Min);
            return;
        }

        batch.Reader = reader.Server;
        reader.LastRead = ++_readsSent;
        batches.Resend(reader, batch);
    }

    // The reader with the fewest batches in flight, so that a slow one gets less; of several, the one that has waited
    // longest. A retry names the server of its last try, and also passes over those that were silent.
    private Connection? Next(ServerId? avoid)
    {
        Connection? best = null;
        (bool Avoided, bool WasSilent, int Load, long LastRead) least = (true, true, int.MaxValue, long.MaxValue);
        foreach (var reader in _readers.Values)
        {
            var load = batches.CountInFlight(reader.Server);
            if (load >= reader.BatchesInFlightMax) continue;

            var rank = (reader.Server == avoid, avoid is not null && WasSilent(reader), load, reader.LastRead);
            if (best is not null && rank.CompareTo(least) >= 0) continue;
            (best, least) = (reader, rank);
        }

        return best;
    }

    private void KeepAlive()
    {
        foreach (var reader in _readers.Values.ToArray())
        {
            if (reader.IsSilent) Drop(reader.Server);
            else if (reader.IsIdle) reader.SendKeepAlive(session.Id);
        }
    }

    private void ConnectToOthers()
    {
        if (context.Now < _nextConnect) return;

        _nextConnect = context.Now + ConnectInterval;
        foreach (var member in context.Map.Members)
            if (!_readers.ContainsKey(member.Server)) context.Connect(member.Address);
    }

    // Its queries go to another reader, or to the same one when it answers again.
    private void Drop(ServerId server)
    {
        _readers.Remove(server);
        foreach (var batch in batches.ToReaders)
            if (batch.IsInFlight && batch.Reader == server) batch.RetryAt(context.Now);
    }
}
