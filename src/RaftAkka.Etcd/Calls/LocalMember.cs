using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Etcd.Proto;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// The server beside the endpoint: its ids, its view of the cluster, and queries of its own state machine.
/// </summary>
internal sealed class LocalMember : IRaftClient, IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    private readonly RaftNodeSettings _settings;
    private readonly LocalGroup _group;
    private readonly DialFailures _dials;
    private readonly ICanTell _server;
    private readonly TimeSpan _timeout;
    private readonly ulong _clusterId;
    private readonly Lock _gate = new();
    private readonly Timer _grace;
    private CancellationTokenSource _leaderless = new();
    private bool _hadLeader = true;
    private Term _ledTerm;

    public LocalMember(ActorSystem system, RaftNodeSettings settings, TimeSpan timeout)
    {
        (_settings, _timeout) = (settings, timeout);
        (_clusterId, Id) = (Number(settings.Cluster.Value), IdOf(settings.Server));
        _server = system.ActorSelection($"/user/{settings.Group}/{MemberAddresses.ServerName}");
        (_group, _dials) = (RaftHost.Of(system).Groups[settings.Group.Value], RaftHost.Of(system).Dials);
        _grace = new Timer(_ => OnGraceEnded());
        _group.ViewChanged += OnViewChanged;
        OnViewChanged();
    }

    public ulong Id { get; }

    public ClusterView View => _group.View;

    public bool IsLeader => View.Leader is { } leader && IdOf(leader) == Id;

    /// <summary>The number of terms in which the server has known a leader.</summary>
    public int LeadersSeen { get; private set; }

    /// <summary>Canceled when the server has known no leader for longer than an election takes.</summary>
    public CancellationToken Leaderless => Volatile.Read(ref _leaderless).Token;

    public RevisionFloor Floor { get; } = new();

    /// <summary>A revision that the store has reached: at least the latest in any header.</summary>
    public long Revision => Floor.Revision;

    /// <summary>The revision that the server has applied; null if that is before the floor.</summary>
    public long? Applied =>
        (_group.Machine as KeyValueMachine)?.Revision is { } own && own >= Revision ? own : null;

    /// <summary>The member id, which a server keeps through its repairs.</summary>
    public ulong IdOf(ServerId server) => Number($"{_settings.Cluster}/{server.WithoutGeneration()}");

    public ResponseHeader Header(long revision)
    {
        Floor.Raise(revision);
        return new ResponseHeader
        {
            ClusterId = _clusterId,
            MemberId = Id,
            Revision = revision,
            RaftTerm = (ulong)View.Term.Value,
        };
    }

    /// <summary>Waits for an election, and throws if the server has known no leader for longer.</summary>
    public async Task RequireLeaderAsync(CancellationToken stop)
    {
        for (; View.Leader is null; await Task.Delay(RetryDelay, stop))
            if (Leaderless.IsCancellationRequested) throw EtcdErrors.NoLeader;

        // A leader steps down an election timeout after it has lost its majority. A write that it accepts
        // meanwhile has an unknown outcome, so a read goes first if there is a sign of that loss.
        var voters = View.Members.Where(one => one.Role == MemberRole.Voter).ToList();
        if (2 * voters.Count(one => _dials.At(one.Address) is not null) < voters.Count) return;

        using var wait = CancellationTokenSource.CreateLinkedTokenSource(stop, Leaderless);
        await QueryAsync(Request.Status(), ReadConsistency.Linearizable, timeout: null, wait.Token);
    }

    public Task<ServerStatus> StatusAsync(CancellationToken cancellationToken) =>
        _server.Ask<ServerStatus>(
            new AskStatus(_settings.Cluster, _settings.Group), _timeout, cancellationToken);

    public async Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var limit = timeout ?? _timeout;
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < limit;)
        {
            // Liveness and status must work without a quorum, and before a restore.
            var asked =
                TryQueryAsync(query, consistency, acceptsUnloadedState: true, limit, cancellationToken);
            if (await asked is { } answer) return answer;

            // The server refuses queries while it recovers its log, and linearizable ones during an election.
            await Task.Delay(RetryDelay, cancellationToken);
        }

        throw View.Leader is null ? EtcdErrors.NoLeader : EtcdErrors.TimedOut;
    }

    /// <returns>The answer; null if the server refuses the query.</returns>
    public async Task<ReadOnlyMemory<byte>?> TryQueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, bool acceptsUnloadedState, TimeSpan timeout,
        CancellationToken stop)
    {
        var payload = CommandBatch.Encode(
            new SessionId(0), new SequenceNumber(0), [new Command(new SequenceNumber(1), query)]);
        var queries = new ValidatedQueries(
            new SendQueries(Batch: 1, payload, consistency) { AcceptsUnloadedState = acceptsUnloadedState });

        // An idle server answers a short query on this thread, which saves waking two others.
        Task<object> asked;
        var actors = RunQueue.TryEnter();
        try
        {
            asked = _server.Ask<object>(queries, timeout, stop);
        }
        finally
        {
            actors?.Drain();
        }

        return await asked is QueriesAnswered { Results: [{ Status: CommandStatus.Done } answer] }
            ? (ReadOnlyMemory<byte>?)answer.Result
            : null;
    }

    Task<ReadOnlyMemory<byte>> IRaftClient.ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Commands need a session.");

    public void Dispose()
    {
        _group.ViewChanged -= OnViewChanged;
        _grace.Dispose();
    }

    private static ulong Number(string name) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))) | 1;

    private void OnGraceEnded()
    {
        lock (_gate)
            if (!_hadLeader) _ = _leaderless.CancelAsync();   // Its callbacks run outside the lock.
    }

    private void OnViewChanged()
    {
        lock (_gate)
        {
            if (View is { Leader: not null, Term: var term } && term != _ledTerm)
                (_ledTerm, LeadersSeen) = (term, LeadersSeen + 1);
            if (_hadLeader == (View.Leader is not null)) return;

            _hadLeader = !_hadLeader;
            if (!_hadLeader) _grace.Change(3 * _settings.ElectionTimeoutMax, Timeout.InfiniteTimeSpan);
            if (_hadLeader && _leaderless.IsCancellationRequested)
                _leaderless = new CancellationTokenSource();
        }
    }
}
