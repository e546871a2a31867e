using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Startup;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Startup;

/// <summary>A server may bootstrap an empty cluster only while it knows that its target is empty.</summary>
public sealed class TargetListingsTests
{
    private readonly ServerFixture _sam = new();
    private readonly FakeRestoreSource _target = new();
    private readonly TargetListings _listings;

    public TargetListingsTests() => _listings = new TargetListings(_sam.Server, _target);

    [Fact]
    public void A_silent_target_is_unknown_and_is_asked_once()
    {
        Assert.False(_listings.Advance());
        Assert.False(AdvanceAfter(60_000));

        Assert.Equal(TargetState.Unknown, _listings.State);
        Assert.Equal(["list"], _target.Calls);
    }

    [Fact]
    public void Backups_that_appear_are_found_after_five_seconds()
    {
        IsEmpty();
        _target.HasBackupsOf(5);

        Assert.False(AdvanceAfter(4999));
        Assert.True(AdvanceAfter(1));

        Assert.Equal(TargetState.HasBackups, _listings.State);
    }

    [Fact]
    public void An_empty_target_that_fails_may_have_got_backups()
    {
        IsEmpty();
        _target.FailsToList("Access is denied.");

        Assert.False(AdvanceAfter(5000));

        Assert.Equal((TargetState.Unknown, "Access is denied."), (_listings.State, _listings.Failure));
    }

    [Fact]
    public void An_empty_target_that_stops_answering_counts_as_empty_for_fifteen_seconds()
    {
        IsEmpty();
        _target.Listing = new TaskCompletionSource<TargetListing>().Task;

        AdvanceAfter(14_999);
        Assert.Equal(TargetState.Empty, _listings.State);

        AdvanceAfter(1);
        Assert.Equal(TargetState.Unknown, _listings.State);
    }

    private void IsEmpty()
    {
        _target.HasNoBackups();
        Assert.True(_listings.Advance());
        Assert.Equal(TargetState.Empty, _listings.State);
    }

    private bool AdvanceAfter(int milliseconds)
    {
        _sam.Pass(milliseconds);
        return _listings.Advance();
    }
}
