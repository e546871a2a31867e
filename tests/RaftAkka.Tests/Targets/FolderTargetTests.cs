using RaftAkka.Targets;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Targets;

public sealed class FolderTargetTests : TargetContract, IDisposable
{
    private readonly TempFolder _folder = new();

    public FolderTargetTests() => File.WriteAllBytes(Neighbour, []);

    private string Neighbour => _folder["neighbour"];

    private protected override IBackupTarget Target => BackupTargets.At(Root);

    private string Root => Path.Combine(_folder.Path, "backups");

    [SkippableFact]
    public void Only_the_owner_has_access_to_files_and_folders()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows has no modes.");
        Target.Put("raft/history/a", [1], Never);

        var others = ~(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Assert.All(
            Directory.GetFileSystemEntries(Root, "*", SearchOption.AllDirectories).Append(Root),
            path => Assert.Equal(UnixFileMode.None, new FileInfo(path).UnixFileMode & others));
    }

    [Fact]
    public void Listing_a_missing_folder_does_not_create_it()
    {
        Assert.Empty(Target.List("", Never));
        Assert.False(Directory.Exists(Root));
    }

    [Theory, InlineData("backups"), InlineData("share/backups")]
    public void A_folder_below_what_may_be_an_unmounted_share_is_neither_empty_nor_created(string path)
    {
        File.Delete(Neighbour);
        using var target = new FolderTarget(_folder[path]);

        var refusal = Assert.Throws<BackupTargetException>(() => target.List("raft/", Never));
        Assert.Throws<BackupTargetException>(() => target.Put("raft/a", [1], Never));

        Assert.Contains("Mount it", refusal.Message);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public void The_upload_of_a_dead_process_is_not_listed_and_is_deleted()
    {
        Target.Put("raft/history/a", [1], Never);
        var leftover = Path.Combine(Root, "raft", "history", FolderUpload.Prefix + "1");
        File.WriteAllBytes(leftover, [1]);

        Assert.Single(Target.List("", Never));
        Target.DeleteAbandoned("raft/", Never);

        Assert.False(File.Exists(leftover));
        Assert.Single(Target.List("", Never));
    }

    [Fact]
    public void An_upload_that_has_yet_to_lock_its_file_is_not_abandoned()
    {
        Target.Put("raft/history/a", [1], Never);
        var created = Path.Combine(Root, "raft", "history", FolderUpload.Prefix + "1");
        File.WriteAllBytes(created, []);

        Target.DeleteAbandoned("raft/", Never);

        Assert.True(File.Exists(created));
    }

    [Fact]
    public void A_file_in_place_of_the_folder_is_an_error_and_no_empty_target()
    {
        File.WriteAllBytes(Root, []);

        Assert.Contains(Root, Assert.Throws<BackupTargetException>(() => Target.List("", Never)).Message);
    }

    // Unlike permissions, such links also keep root from reading.
    [SkippableTheory]
    [InlineData("backups", "unmounted"), InlineData("backups/raft", "unmounted")]
    [InlineData("backups/raft/history", "unmounted"), InlineData("backups/raft/history", "history")]
    public void A_folder_that_cannot_be_read_is_an_error_and_no_shorter_listing(string link, string linked)
    {
        Skip.If(OperatingSystem.IsWindows(), "On Windows, links need a privilege.");
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[link])!);
        File.CreateSymbolicLink(_folder[link], linked);

        Assert.Contains(link, Assert.Throws<BackupTargetException>(() => Target.List("", Never)).Message);
        Assert.Throws<BackupTargetException>(() => Target.List("raft/", Never));
    }

    public void Dispose() => _folder.Dispose();
}
