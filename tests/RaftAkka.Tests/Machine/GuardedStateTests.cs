using RaftAkka.Machine;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Machine;

public sealed class GuardedStateTests
{
    [Theory]
    [InlineData(0, 0), InlineData(IDiskStateMachine.KeyBytesMax + 1, 0)]
    [InlineData(1, IDiskStateMachine.ValueBytesMax + 1)]
    public void A_key_or_value_beyond_the_limits_reaches_no_engine(int keyBytes, int valueBytes)
    {
        var (engine, key) = (new SimulatedState(), new byte[keyBytes]);
        var state = new GuardedState(engine, _ => Assert.Fail("the disk is well"));

        Assert.Throws<ArgumentException>(() => state.Put(key, new byte[valueBytes]));

        Assert.Null(engine.Find(key));
    }

    [Fact]
    public void A_view_closes_each_forgotten_cursor_once()
    {
        using var engine = new CountingView();
        using (var view = new GuardedView(engine, _ => Assert.Fail("the disk is well")))
        {
            view.Scan([], []).Dispose();
            _ = view.Scan([], []);
        }

        Assert.Equal(3, engine.Disposals);   // Two cursors and the view.
    }

    private sealed class CountingView : IStateView, IStateCursor
    {
        public int Disposals { get; private set; }

        public ReadOnlySpan<byte> Key => [];

        public ReadOnlySpan<byte> Value => [];

        public byte[]? Find(ReadOnlySpan<byte> key) => null;

        public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending) => this;

        public bool MoveNext() => false;

        public void Dispose() => Disposals++;
    }
}
