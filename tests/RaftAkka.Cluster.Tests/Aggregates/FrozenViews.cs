using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates;

/// <summary>The views of a replica that stands still until its test lets it catch up.</summary>
internal sealed class FrozenViews
{
    private IStateView? _state;

    /// <param name="beforeRead">May change <see cref="State"/>.</param>
    public FrozenViews(Action<FrozenViews> beforeRead) => Views.Offer(() =>
    {
        beforeRead(this);
        return _state is null ? null : new Borrowed(this, _state);
    });

    public ReplicaViews Views { get; } = new();

    /// <summary>The number of views that readers have not closed.</summary>
    public int Open { get; private set; }

    /// <summary>Null if the replica cannot be read.</summary>
    public IStateView? State
    {
        get => _state;
        set
        {
            _state?.Dispose();
            _state = value;
        }
    }

    private sealed class Borrowed : IStateView
    {
        private readonly FrozenViews _owner;
        private readonly IStateReader _state;

        public Borrowed(FrozenViews owner, IStateReader state)
        {
            (_owner, _state) = (owner, state);
            owner.Open++;
        }

        public byte[]? Find(ReadOnlySpan<byte> key) => _state.Find(key);

        public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending) =>
            _state.Scan(from, before, descending);

        public void Dispose() => _owner.Open--;
    }
}
