using Akka.Actor;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Backups;

/// <summary>The server has acknowledged the entries up to 5.</summary>
public sealed class BackupStopTests : BackupStory
{
    private readonly Archive _archive;
    private readonly Listener _node;
    private bool _hasRetired;

    public BackupStopTests()
    {
        (_archive, _node) = (new Archive(Health), NewListener());
        Subject = Start(Props.Create(() => new BackupStop(Archiving, _archive)));
    }

    [Fact]
    public void A_server_whose_writes_are_restorable_stops_at_once_however_often_it_is_asked()
    {
        ShipRestorable(last: 5);

        Times(2, () => _node.Says(new FinishBackups()));

        Assert.Equal([ReadyToStop.Instance, ReadyToStop.Instance], _node.HearsAll());
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_stop_hurries_the_last_piece_and_waits_for_it()
    {
        ShipRestorable(last: 4);
        _node.Says(new FinishBackups());
        _node.HearsNothing();
        Assert.True(_archive.WasHurried);

        Subject.Tell(ShipRestorable(last: 5));

        _node.Hears<ReadyToStop>();
        Assert.Empty(Warnings);
    }

    [Fact]
    public void At_the_limit_the_server_stops_and_names_the_missing_log()
    {
        ShipRestorable(last: 4);
        _node.Says(new FinishBackups());
        Pass(BackupStop.Limit - Milliseconds(1));
        _node.HearsNothing();

        Pass(Milliseconds(1));

        _node.Hears<ReadyToStop>();
        Assert.Contains("the log up to entry 5", Assert.Single(Warnings));
    }

    [Fact]
    public void A_leader_keeps_leading_for_most_of_the_limit_while_a_full_backup_is_missing()
    {
        Health.OnShipped(Sample.Piece(0, 5), after: LogIndex.Zero);
        _node.Says(new FinishBackups());
        Pass(Seconds(7));
        Assert.False(_hasRetired);

        Pass(Seconds(1));

        _node.Hears<ReadyToStop>();
        Assert.Contains("a full backup", Assert.Single(Warnings));
    }

    [Fact]
    public void Without_a_leader_a_full_backup_is_awaited_for_two_elections()
    {
        State = State with { Leads = null, KnowsLeader = false };
        _node.Says(new FinishBackups());
        Pass(Settings.ElectionTimeoutMax);
        Assert.False(_hasRetired);

        Pass(Settings.ElectionTimeoutMax);
        Assert.True(_hasRetired);
    }

    [Fact]
    public void A_cluster_that_is_shut_out_does_not_wait()
    {
        Health.OnJudged(isShutOut: true);

        _node.Says(new FinishBackups());

        _node.Hears<ReadyToStop>();
    }

    private protected override object? AnswerOfServer(object question)
    {
        if (question is not Retire) return base.AnswerOfServer(question);

        _hasRetired = true;
        return new Retired(State.Commit.Index);
    }

    private Shipped ShipRestorable(int last)
    {
        var piece = StoreRestorableLog(last);
        Health.OnShipped(piece, after: LogIndex.Zero);
        ListTarget();
        return new Shipped(piece);
    }

    private sealed class Archive(BackupHealth health) : ILogArchive
    {
        public bool WasHurried { get; private set; }

        public LogIndex StoredThrough => health.StoredThrough;

        public TimeSpan WaitMax => throw new NotSupportedException();

        public void Hurry() => WasHurried = true;

        public FullBackupProgress Order(long id) => throw new NotSupportedException();

        public bool RecallSnapshotBefore(LogIndex newest) => throw new NotSupportedException();
    }
}
