using System.Diagnostics.CodeAnalysis;
using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Server.Healing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>Which digests a leader appends. A wrong one would stop the next start of every server.</summary>
public sealed class DigestLogTests
{
    private static readonly Digest Canonical = new() { Format = new('a', 32), Hash = new('b', 32) };
    private static readonly Digest Other = Canonical with { Hash = new('c', 32) };
    private static readonly Digest OfBytes = Canonical with { UnorderedHash = new('d', 32) };

    private MachineFeatures _features;
    private ServerFixture _sam;
    private LeaderFixture _leader;
    private ReplicaComparisons _comparisons;

    public DigestLogTests() => Leads(new Tally());

    [Fact]
    public void A_digest_that_a_majority_has_is_logged_with_the_results()
    {
        HasResultAt(2);

        Compares(Canonical, ofOthers: Canonical);

        var logged = Assert.Single(Logged());
        Assert.Equal((Id(2, 5), Canonical.Format, Canonical.Hash), (logged.Of, logged.Format, logged.Hash));
        Assert.Single(logged.Results);
    }

    [Fact]
    public void A_digest_that_only_the_leader_has_is_not_logged()
    {
        Compares(Canonical, ofOthers: Digest.None("it is suspended"));
        Compares(Canonical, ofOthers: Other);

        Assert.Empty(Logged());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_store_and_the_journal_log_no_digests(bool isStore)
    {
        _sam.Server.Kinds = _sam.Server.Kinds with { Own = isStore ? StateKind.Store : StateKind.Journal };

        Compares(Canonical, ofOthers: Canonical);

        Assert.Empty(Logged());
    }

    [Fact]
    public void The_next_digest_waits_for_the_last_one_and_for_a_further_entry()
    {
        Compares(Canonical, ofOthers: Canonical);
        Compares(Canonical, ofOthers: Canonical);
        Assert.Single(Logged());

        // Entry 3 is the digest itself.
        Compares(Canonical, ofOthers: Canonical);
        Assert.Empty(Logged());

        _leader.CommitsEntry();
        Compares(Canonical, ofOthers: Canonical);
        Assert.Equal(At(4), Assert.Single(Logged()).Of.Index);
    }

    [Fact]
    public void The_hash_of_a_snapshots_bytes_is_never_logged_and_results_only_if_they_are_new()
    {
        HasResultAt(2);
        Compares(OfBytes, ofOthers: OfBytes);
        Assert.Equal(LoggedDigest.NoState, Assert.Single(Logged()).Hash);

        _leader.CommitsEntry();
        Compares(OfBytes, ofOthers: OfBytes);

        Assert.Empty(Logged());
    }

    [Fact]
    public void A_single_server_computes_a_digest_only_while_its_state_has_none_in_the_log()
    {
        IsAlone();
        ComparesAlone(Canonical);
        Assert.Equal(Canonical.Hash, Assert.Single(Logged()).Hash);

        BeatsAfterInterval();

        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_single_server_without_a_canonical_digest_logs_its_results_without_reading_its_state()
    {
        IsAlone();
        ComparesAlone(OfBytes);
        HasResultAt(2);

        BeatsAfterInterval();
        _sam.Machine.HearsNothing();
        Assert.Equal(LoggedDigest.NoState, Assert.Single(Logged()).Format);

        _leader.CommitsEntry();
        HasResultAt(4);
        _comparisons.Beat();
        Assert.Empty(Logged());
    }

    [Fact]
    public void A_leader_whose_voters_are_silent_logs_no_unconfirmed_results()
    {
        Compares(OfBytes, ofOthers: OfBytes);
        HasResultAt(2);

        BeatsAfterInterval();

        Assert.Empty(Logged());
    }

    [Fact]
    public void A_single_server_never_logs_a_digest_that_its_next_start_could_not_afford()
    {
        Leads(new WithoutDigest());
        Compares(Canonical, ofOthers: Canonical);
        Assert.Equal(Canonical.Hash, Assert.Single(Logged()).Hash);
        _leader.CommitsEntry();
        IsAlone();
        HasResultAt(4);

        _comparisons.Request(this, _ => { });
        ComparesAlone(Canonical);

        Assert.Equal(LoggedDigest.NoState, Assert.Single(Logged()).Hash);
    }

    [Fact]
    public void A_single_server_logs_its_first_results_without_waiting_for_another_interval()
    {
        Leads(new WithoutDigest());
        IsAlone();
        BeatsAfterInterval();
        HasResultAt(2);

        _comparisons.Beat();

        Assert.Single(Logged());
        _sam.Machine.HearsNothing();
    }

    [Fact]
    public void A_digest_fits_into_a_message()
    {
        Leads(new Tally(), appendBytesMax: 10 * LoggedDigest.ResultBytes);
        for (var second = 1; second <= 20; second++) HasResultAt(2, second);

        Compares(Canonical, ofOthers: Canonical);

        Assert.Equal(10, Assert.Single(Logged()).Results.Count);
    }

    [Fact]
    public void A_digest_of_an_entry_that_has_left_the_log_is_dropped()
    {
        var log = new DigestLog(_sam.Server, _leader.Proposals, _leader.Applier);
        _leader.TakesSnapshot(Snapshot(2, 5));
        _leader.Keeper.CompactTo(At(2));

        log.OnConfirmed(At(1), Canonical, isAlone: false);
        log.OnConfirmed(At(2), Canonical, isAlone: false);

        Assert.Empty(Logged());
    }

    [MemberNotNull(nameof(_features), nameof(_sam), nameof(_leader), nameof(_comparisons))]
    private void Leads(IStateMachine machine, int appendBytesMax = 60 * 1024)
    {
        _features = new MachineFeatures(machine);
        _sam = new ServerFixture(
            log: [5, 5], commit: 2, settings => settings with { AppendBytesMax = appendBytesMax },
            parts => parts with { Features = new(_features) });
        _sam.Server.Kinds = _sam.Server.Kinds with { Own = StateKind.Application };
        _leader = new LeaderFixture(_sam);
        _leader.Applies();
        _comparisons = new ReplicaComparisons(
            _sam.Server, _sam.Members, _leader.Followers, _leader.Keeper.Replica, _leader.Installs,
            new DigestLog(_sam.Server, _leader.Proposals, _leader.Applier));
    }

    private void HasResultAt(int index, int second = 0) => _features.Results.Add(
        new CommittedCommand
        {
            Index = At(index),
            Time = DateTimeOffset.UnixEpoch.AddSeconds(index + second),
        },
        7L, typeof(long));

    private void IsAlone()
    {
        _sam.Members.OnAppended(LogSlice.Of(OfMembers(1, 5, Members("sam"))));
        _leader.Followers.Update(_sam.Members, At(2), _sam.MonotonicClock);
    }

    private void BeatsAfterInterval()
    {
        _sam.Pass(30_000);
        _comparisons.Beat();
    }

    private void ComparesAlone(Digest own)
    {
        BeatsAfterInterval();
        _leader.Keeper.Replica.OnComputed(new DigestComputed(_sam.Machine.Hears<CaptureDigest>().Ask, own));
        _comparisons.Beat();
    }

    private void Compares(Digest own, Digest ofOthers)
    {
        _sam.Pass(30_000);
        foreach (var peer in _sam.Members.Others) _leader.Hears(peer);
        _comparisons.Beat();
        var ask = _sam.Machine.Hears<CaptureDigest>().Ask;
        _leader.Keeper.Replica.OnComputed(new DigestComputed(ask, own));
        foreach (var peer in _sam.Members.Others)
            _comparisons.OnReply(new DigestReply(_leader.HeaderOf(peer), ask.Round, ofOthers));
        _comparisons.Beat();
    }

    private LoggedDigest[] Logged() =>
        [.. _leader.CommitsProposals().Select(entry => LoggedDigest.Decode(entry.Payload.Span)!)];

    /// <summary>Hides the digest of a machine, as a state on disk does.</summary>
    private sealed class WithoutDigest : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
