using RaftAkka.Peers;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>A server uses the latest configuration in its log, committed or not (§6).</summary>
public sealed class MembersTests
{
    private readonly ServerFixture _sam = new(log: [5, 5]);

    [Fact]
    public void A_configuration_is_in_effect_while_the_log_holds_it()
    {
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(2, 5, Members("ann cid sam"))));
        Assert.Equal(["ann", "cid"], _sam.Members.Others.Select(server => server.Value));
        Assert.Equal(At(2), _sam.Observer.Hears<ViewChanged>().View.MembersIndex);

        _sam.Members.OnAppended(Entries(2, 5));   // Another leader's entry takes its place.
        Assert.Equal(["ann", "bea"], _sam.Members.Others.Select(server => server.Value));
        Assert.Equal(LogIndex.Zero, _sam.Members.Index);
    }

    [Fact]
    public void A_server_is_removed_when_the_change_is_committed()
    {
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(2, 5, Configuration.Of(Members("ann bea").Members, [ServerStory.Sam]))));
        _sam.Members.OnCommitted();
        Assert.Null(_sam.Members.Removal);

        _sam.Server.State.Commit(At(2));
        _sam.Members.OnCommitted();
        Assert.NotNull(_sam.Members.Removal);
    }
}
