using RaftAkka.Server.Archiving;

namespace RaftAkka.Tests.Backups;

public sealed class BackupPaceTests
{
    [Fact]
    public void All_pauses_of_a_backup_take_at_most_a_quarter_of_the_interval()
    {
        var pace = new BackupPace(LogIndex.Zero, interval: TimeSpan.FromMinutes(4));
        var paused = TimeSpan.Zero;

        for (var step = 1; step <= 1000; step++)
        {
            pace.OnStep(work: TimeSpan.FromMilliseconds(10));
            paused += pace.PauseAt(new LogIndex(step));
        }

        Assert.Equal(TimeSpan.FromMinutes(1), paused);
    }
}
