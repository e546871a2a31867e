using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

public sealed class JournalInvariantsTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    [Theory, Numbers(1, 12)]
    public void They_hold_after_each_random_command_by_the_old_rules_and_the_new(int seed)
    {
        var requests = new RandomFrames(seed);
        if (seed % 2 == 0) _journal.Apply(new AdoptRules());

        for (var step = 0; step < 300; step++)
        {
            requests.LastOffset = ((IJournalEnd)_journal.Machine).LastOffset!.Value;
            var command = requests.Command();
            if (_journal.Machine.Validate(command) is null) _journal.Apply(command);
            if (step % 120 == 119)
                _journal.Machine.Apply(new CommittedCommand { LossTime = (1L << 51) + (step * 1000) });

            Assert.Empty(_journal.BrokenInvariants());
        }
    }

    [Theory]
    [InlineData('#'), InlineData('C'), InlineData('D'), InlineData('E'), InlineData('I'), InlineData('N')]
    [InlineData('O'), InlineData('P'), InlineData('Q'), InlineData('R'), InlineData('S'), InlineData('T')]
    [InlineData('W'), InlineData('K'), InlineData('L')]
    public void The_loss_of_any_kind_of_key_breaks_one(char kind)
    {
        _journal.Apply(With(WriteOf("a", 0, (1, 1, ["t"])), Due("r", "k", DateTimeOffset.UnixEpoch)));
        _journal.Apply(WriteOf("a", 1, (2, 1, [])) with { CommandId = Name("c") });
        _journal.Apply(new StageChunk(Name("a"), 0, 0, new byte[JournalLimits.ChunkBytesMax]));
        _journal.Apply(new StoreSnapshot(Name("a"), 1, 0, default) { Upload = 1, Chunks = 1 });
        _journal.Apply(new RegisterProjection(Name("p"), default, Workers: 1));
        _journal.Apply(new ClaimSlices(Name("p"), 0, 1, default));
        _journal.Apply(new StoreOffset(Name("p"), 0, 1, 1, [new AddToTotal(Name("sum"), 1)]));
        Assert.Empty(_journal.BrokenInvariants());

        _journal.Delete(Convert.FromHexString(_journal.Dump().First(pair => pair[0] == kind).Split(' ')[1]));

        Assert.NotEmpty(_journal.BrokenInvariants());
    }

    public void Dispose() => _journal.Dispose();
}
