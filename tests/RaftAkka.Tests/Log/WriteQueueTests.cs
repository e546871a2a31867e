using RaftAkka.Log;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Log;

/// <summary>Writes wait behind three segments with one entry each.</summary>
public sealed class WriteQueueTests
{
    private readonly LogRig _rig = new(4096);
    private readonly WriteQueue _queue = new();

    public WriteQueueTests()
    {
        _rig.Open();
        _rig.WriteEach(Enumerable.Range(1, 3).Select(index => LogRig.Entry(index, 1, 3000)));
    }

    private SegmentedLog Log => _rig.SegmentedLog;

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void A_base_among_the_queued_entries_keeps_the_end_also_if_it_is_repeated(int @base)
    {
        Write(Entries(4, 2, 2));

        Compact(Id(@base, 2));
        Compact(Id(@base, 2));

        Assert.Equal(At(5), _queue.Last);
    }

    [Fact]
    public void A_base_does_not_overtake_the_entry_that_replaces_its_own()
    {
        Write(Entries(2, 1));
        Compact(Id(2, 1));

        _queue.CompactAhead(Log);

        Assert.Equal(EntryId.Zero, Log.Contents.Base);
    }

    [Fact]
    public void A_base_that_empties_the_log_overtakes_nothing()
    {
        Write(Entries(4, 1));
        Compact(Id(2, 2));

        _queue.CompactAhead(Log);

        Assert.Equal(Id(3, 1), Log.Contents.Last);
    }

    [Fact]
    public void The_end_of_a_doubt_is_written_with_the_entries_before_it()
    {
        Log.Control.Save(Log.Control.State with { Doubt = new Term(1) });
        Write(Entries(4, 1));
        _queue.Add(new EndDoubt());

        _queue.WriteTo(Log);

        Assert.Equal((Id(4, 1), Term.Zero), (Log.Contents.Last, Log.Doubt));
        Assert.Null(_queue.FirstIndex);
    }

    private void Write(LogSlice entries) => _queue.Add(new WriteLog(_queue.LastTicket.Next, null, entries));

    private void Compact(EntryId @base) =>
        _queue.Add(new CompactLog(_queue.LastTicket.Next, @base), Log.Contents);
}
