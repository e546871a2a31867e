using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>The id in a view's folder, which changes with the server beside it.</summary>
public sealed class CopyIdFileTests
{
    [Fact]
    public void A_rename_that_fails_keeps_the_former_id()
    {
        using var temp = new TempFolder();
        using (var folder = new ViewFolder(temp["view"]))
        {
            folder.Rename("a.n1"u8.ToArray());
            Directory.CreateDirectory(temp["view/copy-id.new"]);
            Assert.Throws<UnauthorizedAccessException>(() => folder.Rename("a.n2"u8.ToArray()));
        }

        using var reopened = new ViewFolder(temp["view"]);
        Assert.Equal("a.n1"u8.ToArray(), reopened.CopyId);
    }
}
