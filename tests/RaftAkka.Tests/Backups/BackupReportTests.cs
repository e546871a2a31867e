using Akka.Actor;
using Akka.Event;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using static RaftAkka.Tests.Backups.SampleTarget;

namespace RaftAkka.Tests.Backups;

/// <summary>A server says when its backups are not what they seem.</summary>
public sealed class BackupReportTests
{
    private static readonly RaftNodeSettings Settings = new()
    {
        Cluster = new("shop"),
        Server = new("n1"),
        Members = [],
        DataDirectory = "",
    };

    private readonly SampleTarget _sample = new();
    private readonly BackupHealth _health = new(Settings, "the target", new StoppedClock(At(50)));

    [Fact]
    public void A_last_piece_with_a_time_in_the_future_is_named()
    {
        _sample.Piece(0, 1);
        _sample.Full(1);
        _sample.Piece(1, 1, second: 3650);

        _health.OnListed(_sample.Catalogue, First.Founding, names: 4);

        Assert.Contains(
            "3600 s after this server's clock", $"{Assert.Single(_health.Problems(knowsLeader: true))}");
    }

    [Fact]
    public void A_new_leader_judges_by_its_own_pieces_only_after_it_has_listed_those_before_them()
    {
        var clock = new StoppedClock(At(0));
        var health = new BackupHealth(Settings, "the target", clock);
        _sample.Piece(0, 1, second: 0);
        _sample.Full(1, second: 0);
        health.OnListed(_sample.Catalogue, First.Founding, names: 3);

        // Its predecessor has stored this piece since the listing.
        clock.MonotonicClock = TimeSpan.FromSeconds(45);
        _sample.Piece(1, 5, second: 40);
        health.OnShipped(_sample.Piece(5, 6, second: 45), after: new LogIndex(5));
        Assert.Empty(health.Problems(knowsLeader: true));

        health.OnListed(_sample.Catalogue, First.Founding, names: 5);
        clock.MonotonicClock = TimeSpan.FromSeconds(90);
        Assert.Contains("45 s ago", $"{Assert.Single(health.Problems(knowsLeader: true))}");
    }

    // Otherwise a stop after a forced recovery takes the lost entries for its own, and does not wait.
    [Theory, InlineData(false), InlineData(true)]
    public void A_new_history_with_a_shorter_log_is_what_the_target_has(bool endsOlderListing)
    {
        _sample.Piece(0, 1);
        _sample.Full(1);
        _sample.Piece(1, 9);
        var listing = _sample.Catalogue;
        _health.OnListed(listing, First.Founding, names: 4);
        Assert.True(_health.IsLatestRestorable);

        _sample.History = First with { Number = 2, Term = new Term(3) };
        var first = _sample.Piece(5, 5);
        _health.OnShipped(first, after: first.Last.Index);
        if (endsOlderListing) _health.OnListed(listing, First.Founding, names: 4);

        Assert.Equal(first.Last.Index, _health.StoredThrough);
        Assert.False(_health.IsLatestRestorable);
    }

    [Theory, InlineData(1), InlineData(4)]
    public void An_idle_cluster_is_restorable_again_after_its_target_was_emptied(int term)
    {
        _sample.History = First with { Number = 3 };
        _sample.Piece(9, 9);
        _sample.Full(9);
        _health.OnListed(_sample.Catalogue, First.Founding, names: 3);

        var emptied = new SampleTarget { History = First with { Term = new Term(term) } };
        emptied.Piece(9, 9, second: 20);
        emptied.Full(9, second: 20);
        _health.OnListed(emptied.Catalogue, First.Founding, names: 3);

        Assert.True(_health.IsLatestRestorable);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task A_stop_that_is_cut_short_is_logged()
    {
        using var system = ActorSystem.Create("stopping", Patience.Akka + "akka.loglevel = OFF");
        var log = new Lines();
        var context = new ArchivingContext(Settings, _sample.Target, _health, ActorRefs.Nobody, log, default);
        var stop = system.ActorOf(Props.Create(() => new BackupStop(context, null!)));

        stop.Tell(new FinishBackups());
        await stop.GracefulStop(Patience.Limit);

        Assert.Contains("may lack acknowledged writes", Assert.Single(log.All));
    }

    private sealed class Lines() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public List<string> All { get; } = [];

        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            All.Add($"{message}");
    }
}
