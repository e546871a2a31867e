using RaftAkka.Server.Membership;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>The log's third and last entry adds Cid.</summary>
public sealed class LogWriterTests
{
    private static readonly ServerId Cid = new("cid");

    private readonly ServerFixture _sam = new(log: [1, 1]);
    private readonly LogWriter _log;

    public LogWriterTests()
    {
        _log = new LogWriter(_sam.Server, _sam.Members);
        _log.Append(LogSlice.Of(OfMembers(3, 1, Members("ann bea cid sam"))));
    }

    [Fact]
    public void A_base_in_the_log_keeps_the_later_entries_and_their_members()
    {
        _log.Compact(Id(2, 1), kept: null);

        Assert.Contains(Cid, _sam.Members.Others);
        Assert.Null(Cached(2));
        Assert.Equal([Id(3, 1)], Cached(3));
        Assert.Equal(At(2), _sam.Server.State.Ledger.Durable);
    }

    [Fact]
    public void A_base_that_contradicts_the_log_removes_both()
    {
        _log.Compact(Id(2, 4), kept: null);

        Assert.DoesNotContain(Cid, _sam.Members.Others);
        Assert.Null(Cached(3));
    }

    // A leader tells a change of members by this array.
    [Fact]
    public void Other_changes_of_the_log_leave_the_members_alone()
    {
        var others = _sam.Members.Others;

        _log.Append(Entries(4, 1));
        _log.Compact(Id(4, 4), kept: null);

        Assert.Same(others, _sam.Members.Others);
    }

    private IEnumerable<EntryId>? Cached(int from) =>
        _sam.Server.State.Log.TryRead(At(from), At(9), int.MaxValue)?.Ids();
}
