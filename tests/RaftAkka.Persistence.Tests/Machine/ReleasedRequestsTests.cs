using System.Security.Cryptography;
using System.Text;
using RaftAkka.JournalTesting;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// Random requests of the released formats must have the results, answers and states that release 0.3.0 gave
/// them. The digests were taken from that release, and never change.
/// </summary>
public sealed class ReleasedRequestsTests
{
    private const int Seeds = 40;

    [Fact]
    public async Task Old_log_entries_replay_to_the_same_results_and_state()
    {
        var (commands, queries) = (new StringBuilder(), new StringBuilder());

        for (var seed = 1; seed <= Seeds; seed++) await RunAsync(seed, commands, queries);

        Assert.Equal("80D1D13049D0EA59 E93F253E1C8423E1", $"{DigestOf(commands)} {DigestOf(queries)}");
    }

    private static string DigestOf(StringBuilder transcript) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(transcript.ToString())))[..16];

    private static async Task RunAsync(int seed, StringBuilder commands, StringBuilder queries)
    {
        using var journal = new DirectJournal();
        var requests = new RandomFrames(seed);
        for (var step = 0; step < 400; step++)
        {
            requests.LastOffset = ((IJournalEnd)journal.Machine).LastOffset!.Value;
            requests.Now = step * 3L;
            var isImporting = seed % 4 == 0 && step < 60 && step % 3 > 0;
            var command = step == 60 ? requests.EndOfImport()
                : isImporting ? requests.ImportCommand()
                : requests.Command();
            commands.AppendLine(Apply(journal, command, requests.Now));
            if (seed % 3 == 0 && step % 150 == 149) Lose(journal, step, requests.LastOffset - 2);
            if (step % 100 == 70) journal.Reopen();
            if (step % 20 == 19) commands.AppendJoin('\n', journal.Dump());

            queries.AppendLine(await AskAsync(journal, requests.Query()));
        }
    }

    private static string Apply(DirectJournal journal, byte[] command, long now)
    {
        if (journal.Machine.Validate(command) is not null) return "invalid";

        var time = new DateTimeOffset(now, TimeSpan.Zero);
        var result = journal.Machine.Apply(new CommittedCommand { Body = command, Time = time });
        return $"level {journal.Machine.FeatureLevelOf(command)}: {Convert.ToHexString(result.Span)}";
    }

    private static void Lose(DirectJournal journal, int step, long committed)
    {
        var time = (1L << 51) + (step * 1000L);
        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, time)
        {
            CommittedOffset = Math.Max(committed, 0),
        };
        journal.Machine.Apply(new CommittedCommand { LossTime = time, Body = notice.Encode() });
    }

    private static async Task<string> AskAsync(DirectJournal journal, byte[] query)
    {
        try
        {
            return Convert.ToHexString((await journal.QueryAsync(query, ReadConsistency.Stale)).Span);
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }
}
