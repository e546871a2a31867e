using RaftAkka.Testing;
using RaftAkka.Testing.Model;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Known bugs of watches, each of which breaks one of their promises.</summary>
public enum WatchBug
{
    None,
    SkipsAfterInstallation,
    CompactionEatsDelete,
    RepeatsAfterReconnection,
    GoesBackOnLaggingServer,
    SplitsRevision,
    ReportsProgressTooEarly,
}

/// <summary>
/// Three servers that apply the same commands at their own pace, or get a snapshot instead, and clients that watch random ranges and
/// change servers. Each client is checked against <see cref="StoreModel"/>: it gets every change in its range, in order, once, all
/// of a revision together, and nothing else; unless the history was compacted, of which it hears.
/// </summary>
internal sealed class WatchWorld
{
    private readonly Random _random;
    private readonly WatchBug _bug;
    private readonly RandomRequests _requests;
    private readonly StoreModel _model = new();
    private readonly List<byte[]> _log = [];
    private readonly Replica[] _servers = [new(), new(), new()];
    private readonly Watcher[] _watchers;

    public WatchWorld(int seed, WatchBug bug)
    {
        (_random, _bug) = (new Random(seed), bug);
        _requests = new RandomRequests(_random);
        for (var id = 1; id <= RandomRequests.Leases; id++)
        {
            _model.Grant(new LeaseId(id), TimeSpan.FromMinutes(1));
            Append(Request.Leasing(new GrantLease(new LeaseId(id), TimeSpan.FromMinutes(1))));
        }

        // Even seeds have a history of a few changes, and servers with tails of different sizes.
        if (seed % 2 == 0)
        {
            Append(Request.Configure(new KeyValueSettings { HistoryBytesMax = 400 * seed }));
            (_servers[0].MemoryMax, _servers[1].MemoryMax) = (0, 2_000);
        }

        _watchers = [.. Enumerable.Range(0, 8).Select(_ => new Watcher(this))];
    }

    /// <summary>How many revisions all clients together got, and how many of them heard of a compaction.</summary>
    public (int Revisions, int Compactions) Seen =>
        (_watchers.Sum(watcher => watcher.Revisions), _watchers.Sum(watcher => watcher.Compactions));

    private Replica Leader => _servers[0];

    /// <summary>Runs random steps, and lets all clients catch up.</summary>
    /// <returns>The first broken promise; null if all were kept.</returns>
    public string? Run(int steps)
    {
        for (var step = 0; step < steps; step++)
        {
            Step();
            if (_watchers.FirstOrDefault(watcher => watcher.Broken is not null) is { } watcher)
                return $"step {step}: {watcher.Broken}";
        }

        foreach (var server in _servers) server.Apply(_log, _log.Count);
        Assert.Single(_servers.Select(server => server.Store.Machine.Digest()).Distinct());
        foreach (var watcher in _watchers) watcher.CatchUp();
        return _watchers.Select(watcher => watcher.Broken).FirstOrDefault(broken => broken is not null);
    }

    private void Step()
    {
        var watcher = _watchers[_random.Next(_watchers.Length)];
        var server = _servers[_random.Next(_servers.Length)];
        switch (_random.Next(40))
        {
            case 0:
                Append(Request.Compact(Math.Max(0, _model.Revision - _random.Next(10))));
                break;
            case 1 when server != Leader:
                server.Install(Leader);
                if (_bug != WatchBug.SkipsAfterInstallation) break;
                foreach (var skipping in _watchers.Where(other => other.Server == server))
                    skipping.Restart(server.Store.Machine.Revision + 1);
                break;
            case < 6:
                watcher.MoveTo(server);
                break;
            case < 12:
                server.Apply(_log, _random.Next(6));
                break;
            case < 22:
                var transaction = _requests.Transaction(depth: 1);
                _model.Run(transaction);
                Append(Request.Transact(transaction));
                break;
            case < 24:
                watcher.TimeIsOver();
                server.Store.Sweep(1);
                break;
            default:
                watcher.Ask();
                break;
        }
    }

    private void Append(byte[] command)
    {
        _log.Add(command);
        Leader.Apply(_log, _log.Count);
    }

    private sealed class Replica
    {
        private int _applied;

        public Store Store { get; } = new();

        public long MemoryMax { get; set; } = 1_000_000;

        /// <summary>The last snapshot lacked the changes up to this revision.</summary>
        public long UnknownThrough { get; private set; }

        public void Apply(List<byte[]> log, int count)
        {
            StoreMemory.Limit(Store.Machine, MemoryMax);
            for (; count > 0 && _applied < log.Count; count--) Store.Apply(log[_applied++]);
        }

        public void Install(Replica other)
        {
            Store.Install(other.Store);
            _applied = other._applied;
            UnknownThrough = Store.Status().CompactedRevision;
        }
    }

    private sealed class Watcher
    {
        private readonly WatchWorld _world;
        private readonly WatchQuery _query;
        private readonly WatchCheck _check;
        private WatchProgress _progress;
        private ILongPoll? _poll;
        private bool _isWoken;

        public Watcher(WatchWorld world)
        {
            (_world, _query) = (world, world._requests.Watch(from: 1));
            _check = new WatchCheck(world._model, _query);
            (_progress, Server) = (new WatchProgress(_query), world.Leader);
        }

        public Replica Server { get; private set; }

        public string? Broken => _check.Broken;

        public int Revisions { get; private set; }

        public int Compactions { get; private set; }

        /// <summary>The client gets an answer if the server has one for it.</summary>
        public void Ask()
        {
            if (_poll is null) Begin();
            if (!_isWoken) return;

            _isWoken = false;
            if (_poll!.TryAnswer(out var answer)) Receive(answer);
        }

        /// <summary>The client gets an answer in any case.</summary>
        public void TimeIsOver()
        {
            Ask();
            if (_poll is not null) Receive(_poll.Answer());
        }

        /// <summary>The client loses its connection, and continues at another server, which may be behind.</summary>
        public void MoveTo(Replica server)
        {
            End();
            Server = server;
            if (_world._bug == WatchBug.RepeatsAfterReconnection && _progress.Cursor.After > 0) Restart(_progress.Cursor.After);
            if (_world._bug == WatchBug.GoesBackOnLaggingServer) Restart(server.Store.Machine.Revision + 1);
        }

        /// <summary>Only a bug lets a client begin anew.</summary>
        public void Restart(long from)
        {
            End();
            _progress = new WatchProgress(_query with { From = from });
        }

        public void CatchUp()
        {
            for (var before = -1L; Broken is null && before != _progress.Cursor.After;)
            {
                before = _progress.Cursor.After;
                TimeIsOver();
            }

            _check.ExpectNothingUpTo(_world._model.Revision);
        }

        private void Begin()
        {
            _poll = Server.Store.Machine.BeginPoll(Request.Watching(new(_query, _progress.Cursor)), () => _isWoken = true);
            _isWoken = true;
        }

        private void End()
        {
            _poll?.Dispose();
            _poll = null;
        }

        private void Receive(ReadOnlyMemory<byte> answer)
        {
            End();
            if (ReplyReader.Status(answer) == ReplyStatus.Compacted)
            {
                OnCompacted(ReplyReader.Revision(answer)!.Value);
                return;
            }

            foreach (var revision in _progress.Take(ReplyReader.Watch(answer)!)!)
            {
                if (_world._bug == WatchBug.SplitsRevision && revision.Changes.Count > 1)
                    foreach (var change in revision.Changes) Check(revision with { Changes = [change] });
                else if (_world._bug == WatchBug.ReportsProgressTooEarly && revision.Changes.Count == 0)
                    Check(revision with { Revision = revision.Revision + 1 });
                else
                    Check(revision);
            }
        }

        private void OnCompacted(long earliest)
        {
            Compactions++;
            Assert.True(_progress.Cursor.After < earliest, $"hears that {earliest} was compacted, and has it");
            _progress = new WatchProgress(_query with { From = earliest + 1 });
            if (_world._bug != WatchBug.CompactionEatsDelete) _check.Compacted(earliest, Server.UnknownThrough);
        }

        private void Check(RevisionChanges returned)
        {
            Revisions++;
            _check.Received(returned);
        }
    }
}
