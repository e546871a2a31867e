using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Reads;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>Adds an instance with a replica, which reads while the test's shard is the home.</summary>
public abstract class CopyTest : CartTest
{
    private readonly LaggingReplica _replica;
    private AggregateCaller _reader = null!;

    protected CopyTest()
    {
        Replica = new FrozenViews(BeforeLocalRead);
        Journal.Feed.Watch(_replica = new LaggingReplica(Replica.Views));
        StartReader<Cart>();
        Clock.CreateTimer(_ => Local.Tick(), null, Seconds(0.25), Seconds(0.25));
        OnTheWay = request =>
        {
            if (request.Kind == InputKind.Query) SentHome++;
            return request;
        };
    }

    private protected LocalQueries Local => _reader.Local!;

    private protected bool MayHost { get; set; } = true;

    /// <summary>The number of queries that the home has got.</summary>
    private protected int SentHome { get; private set; }

    /// <summary>All barriers that have begun.</summary>
    private protected List<IBarrierWaiter> Barriers { get; } = [];

    /// <summary>Whether the replica applies nothing, and so passes no barrier.</summary>
    private protected bool Lags
    {
        get => _replica.Lags;
        set
        {
            if (value && !Lags) Replica.State = CaptureState();
            _replica.Lags = value;
        }
    }

    /// <summary>Only services that have got it with <see cref="GiveReplica"/> load from it.</summary>
    private protected FrozenViews Replica { get; }

    private protected bool IsReadable { get; set; } = true;

    private protected int LocalReads { get; private set; }

    private protected bool HasLeader { get; set; } = true;

    private protected void StartReader<TCart>(long bytesMax = 1 << 20)
    {
        var services = ServicesOf<TCart>();
        var table = _replica.Table = new CopyTable(services.Scheduler, bytesMax);
        _reader = NewCaller(services, () => MayHost);
        _reader.Local = new(services, table, new ReadRounds(StartBarrier, services.Scheduler, table.Gate));
    }

    private protected void GiveReplica(EngineServices services) =>
        services.Storing.Replica = new(services.Storing, Replica.Views, Local.Rounds);

    private protected Task<T> AskHere<T>(
        IQuery<T> query, string id = "ann", CancellationToken token = default) =>
        _reader.CallAsync<T>(InputKind.Query, id, query, null, token);

    /// <summary>Reads the items, and requires that the reader's copy answers.</summary>
    private protected ImmutableList<string> FromCopy(string id = "ann") => Read(id, sentHome: 0);

    /// <summary>Reads the items, and requires that the home answers without a wait.</summary>
    private protected ImmutableList<string> FromHome(string id = "ann") => Read(id, sentHome: 1);

    /// <summary>Lets the replica apply all that it has missed, and pass its last barrier.</summary>
    private protected void CatchUp() => Do(() =>
    {
        Lags = false;
        Barriers[^1].OnEnd(hasPassed: true);
    });

    private ImmutableList<string> Read(string id, int sentHome)
    {
        var before = SentHome;
        var items = End(AskHere(new GetItems(), id));
        Assert.Equal(sentHome, SentHome - before);
        return items;
    }

    private void BeforeLocalRead(FrozenViews replica)
    {
        LocalReads++;
        if (!Lags) replica.State = IsReadable ? CaptureState() : null;
    }

    private IStateView CaptureState()
    {
        Journal.Machine.EndBatch(default);
        return Journal.OpenView();
    }

    private void StartBarrier(IBarrierWaiter waiter)
    {
        Barriers.Add(waiter);
        waiter.OnBegin();
        if (!Lags) waiter.OnEnd(HasLeader);
    }

    private sealed class LaggingReplica(ReplicaViews views) : IReplicaWatcher
    {
        private readonly Queue<Action> _missed = new();

        public CopyTable Table { get; set; } = null!;

        public bool Lags
        {
            get;
            set
            {
                field = value;
                while (!value && _missed.TryDequeue(out var apply)) apply();
            }
        }

        public void OnStored(StoreDecisions write) => Apply(() => Table.OnStored(write));

        public void OnChanged(ReadOnlySpan<byte> id)
        {
            var name = id.ToArray();
            Apply(() => Table.OnChanged(name));
        }

        public void OnAllChanged() => Apply(() =>
        {
            views.OnReplaced();
            Table.OnAllChanged();
        });

        private void Apply(Action change)
        {
            if (Lags) _missed.Enqueue(change);
            else change();
        }
    }
}
