using RaftAkka.Persistence.Moving;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Copying;

/// <summary>What a copy reports when its source was busy during the first reading.</summary>
public sealed class CopyCountTests
{
    [Fact]
    public void The_counts_are_those_of_the_written_file()
    {
        using var folder = new TempFolder();
        using var file = new ExportFile(folder["journal.jsonl"]);
        var readings = 0;

        var counts = new JournalCopy(Source(), file, CancellationToken.None).Run();

        Assert.Equal((3L, 1L, 0L), counts);
        Assert.Equal(3, ExportFile.Read(folder["journal.jsonl"]).OfType<RawEvent>().Count());

        IEnumerable<RawRecord> Source()
        {
            var last = ++readings == 1 ? 1 : 3;
            for (var number = 1; number <= last; number++)
                yield return new RawEvent(number, "a", number, DateTime.UnixEpoch, "w", [], "", 1, "", [1]);
            yield return new RawLastOffset(last);
            yield return new RawId("a", last);
        }
    }
}
