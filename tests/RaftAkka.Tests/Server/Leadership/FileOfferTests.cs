using RaftAkka.Server.Leadership;
using RaftAkka.Snapshots;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class FileOfferTests
{
    private readonly FileOffer _offer = new();

    [Fact]
    public void The_answer_of_an_earlier_release_declines_the_files_for_the_rest_of_the_term()
    {
        _offer.OnMeasured(Files(9));

        Assert.False(_offer.TryDecline(Answer(9, takesFiles: true)));
        Assert.True(_offer.TryDecline(Answer(9, takesFiles: false)));

        Assert.True(_offer.IsLate(Answer(9, takesFiles: true)));
        Assert.False(_offer.TryDecline(Answer(9, takesFiles: false)));
        Assert.False(_offer.OnMeasured(Files(12)));
        Assert.True(_offer.OnMeasured(StoredSnapshot.StandIn(Id(12, 1))));
    }

    [Fact]
    public void The_late_report_of_a_replaced_sender_does_not_hide_the_answers_to_its_successor()
    {
        _offer.OnMeasured(Files(12));

        Assert.False(_offer.OnMeasured(Files(9)));

        Assert.False(_offer.IsLate(Answer(12, takesFiles: true)));
    }

    [Fact]
    public void Only_a_failure_of_the_offered_checkpoint_withdraws_the_files()
    {
        _offer.OnMeasured(Files(12));

        Assert.False(_offer.TryWithdraw(Id(9, 1)));
        Assert.True(_offer.TryWithdraw(Id(12, 1)));
        Assert.True(_offer.IsDeclined);
    }

    private static StoredSnapshot Files(int index) =>
        new(new SnapshotHead(Id(index, 1), default) { CheckpointBytes = 1000 }, Bytes: 300, Checksum: 1);

    private static SnapshotChunkStored Answer(int index, bool takesFiles) =>
        new(new MessageHeader(new("orders"), new("raft"), new("ann"), new Term(1)), Id(index, 1), 100)
        {
            TakesFiles = takesFiles,
        };
}
