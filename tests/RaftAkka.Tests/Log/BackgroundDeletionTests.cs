using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Log;

public sealed class BackgroundDeletionTests
{
    [Fact]
    public void Without_a_free_thread_a_file_is_closed_at_once()
    {
        using var folder = new TempFolder();
        using var deletion = new BackgroundDeletion(_ => throw new InvalidOperationException("the process has too many threads"));
        using var file = File.OpenHandle(folder["00000001.seg"], FileMode.CreateNew, FileAccess.Write);

        deletion.Add(new OpenFile(FileSystems.Current, "00000001.seg", file));

        Assert.True(file.IsClosed);
    }
}
