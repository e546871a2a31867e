using System.Net.Sockets;
using System.Runtime.Versioning;
using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>Which files a disk uses, their modes, and the errors if something else has their names.</summary>
[UnsupportedOSPlatform("windows")]   // For the modes. Each test names the systems that it needs.
public sealed class FileDiskPlaceTests : IDisposable
{
    private const UnixFileMode OwnerOnlyFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnerOnlyDirectory = OwnerOnlyFile | UnixFileMode.UserExecute;

    private readonly TempFolder _folder = new();

    private string Data => Path.Combine(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [FactOn(Systems.Unix)]
    public void A_moved_directory_keeps_its_log_and_its_replacement_gets_no_writes()
    {
        using var disk = FileDisk.At(Data);
        Assert.Null(disk.Problem);
        var elsewhere = Data + ".old";
        Directory.Move(Data, elsewhere);
        var other = Path.Combine(Directory.CreateDirectory(Data).FullName, "00000001.seg");
        File.WriteAllText(other, "another log");

        using (var file = disk.Create("00000001.new")) file.Write(0, [1, 2, 3]);
        disk.Rename("00000001.new", "00000001.seg");
        disk.SyncDirectory();
        disk.Delete("00000002.seg");

        Assert.Equal("another log", File.ReadAllText(other));
        Assert.Equal(3, new FileInfo(Path.Combine(elsewhere, "00000001.seg")).Length);
        Assert.Equal(["00000001.seg"], disk.List());
        Assert.Contains("was moved or deleted, or another one is mounted", disk.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rename_never_replaces_another_file()
    {
        using var disk = FileDisk.At(Data);
        disk.Create("a.new").Dispose();
        disk.Create("b.seg").Dispose();

        Assert.False(disk.TryRenameNew("a.new", "b.seg"));
        Assert.True(disk.TryRenameNew("a.new", "c.seg"));
        Assert.Equal(["b.seg", "c.seg"], disk.List());
    }

    [TheoryOn(Systems.Unix)]
    [InlineData(0)]
    [InlineData(1)]
    public void New_directories_and_files_are_readable_only_by_their_owner(int snapshotsFirst)
    {
        FileDisk OpenSnapshots() => FileDisk.Below(Path.Combine(_folder.Path, "var", "n1"), "snapshots");
        using var early = snapshotsFirst == 1 ? OpenSnapshots() : null;
        using var log = FileDisk.At(Path.Combine(_folder.Path, "var", "n1"));
        using var snapshots = early ?? OpenSnapshots();
        log.Create("00000001.seg").Dispose();
        snapshots.Create("snapshot.new").Dispose();

        Assert.Equal(OwnerOnlyDirectory, File.GetUnixFileMode(log.Location));
        Assert.Equal(OwnerOnlyDirectory, File.GetUnixFileMode(snapshots.Location));
        Assert.Equal(OwnerOnlyFile, File.GetUnixFileMode(Path.Combine(log.Location, "00000001.seg")));
        Assert.Equal(OwnerOnlyFile, File.GetUnixFileMode(Path.Combine(snapshots.Location, "snapshot.new")));
        Assert.NotEqual(OwnerOnlyDirectory, File.GetUnixFileMode(Path.Combine(_folder.Path, "var")));   // That is anybody's.
        Assert.Null(log.Problem);
    }

    [FactOn(Systems.Unix)]
    public void A_new_directory_with_a_slash_at_its_end_is_readable_only_by_its_owner()
    {
        using var disk = FileDisk.At(Data + "/");

        Assert.Equal((Data, OwnerOnlyDirectory), (disk.Location, File.GetUnixFileMode(Data)));
        Assert.Null(disk.Problem);
    }

    [FactOn(Systems.Unix)]
    public void Writing_a_file_again_removes_the_access_of_others()
    {
        using var disk = FileDisk.At(Data);
        var path = Path.Combine(Data, "00000001.new");
        File.WriteAllText(path, "old");
        File.SetUnixFileMode(path, OwnerOnlyFile | UnixFileMode.OtherRead);

        using var file = disk.Create("00000001.new");

        Assert.Equal((OwnerOnlyFile, 0L), (File.GetUnixFileMode(path), file.Length));
    }

    [FactOn(Systems.Unix)]
    public void A_directory_that_others_can_read_is_reported_with_advice_and_not_changed()
    {
        Directory.CreateDirectory(Data, OwnerOnlyDirectory | UnixFileMode.GroupExecute);

        using var disk = FileDisk.At(Data);

        Assert.Contains($"chmod 700 '{Data}'", disk.Problem, StringComparison.Ordinal);
        Assert.Equal(OwnerOnlyDirectory | UnixFileMode.GroupExecute, File.GetUnixFileMode(Data));
    }

    [FactOn(Systems.Unix)]
    public void The_snapshot_directory_can_be_a_symbolic_link()
    {
        var elsewhere = Directory.CreateDirectory(Path.Combine(_folder.Path, "volume")).FullName;
        Directory.CreateDirectory(Data);
        Directory.CreateSymbolicLink(Path.Combine(Data, "snapshots"), elsewhere);

        using var log = FileDisk.At(Data);
        using var snapshots = FileDisk.Below(Data, "snapshots");
        snapshots.Create("one").Dispose();

        Assert.True(File.Exists(Path.Combine(elsewhere, "one")));
        Assert.Empty(log.List());
    }

    [FactOn(Systems.Unix)]
    public void New_files_are_never_created_through_a_symbolic_link()
    {
        using var disk = FileDisk.At(Data);
        var victim = Path.Combine(_folder.Path, "victim");
        File.WriteAllText(victim, "mine");
        File.CreateSymbolicLink(Path.Combine(Data, "00000001.new"), victim);

        ShouldBeRefused(() => disk.Create("00000001.new"), "00000001.new", "There is a symbolic link");

        Assert.Equal("mine", File.ReadAllText(victim));
    }

    [FactOn(Systems.Unix)]
    [Needs(Need.Processes)]
    public void A_named_pipe_in_place_of_a_file_is_refused_without_waiting()
    {
        using var disk = FileDisk.At(Data);
        using (var mkfifo = System.Diagnostics.Process.Start("mkfifo", Path.Combine(Data, "00000005.seg"))) mkfifo.WaitForExit();

        Assert.Equal(["00000005.seg"], disk.List());
        ShouldBeRefused(() => disk.Open("00000005.seg"), "00000005.seg", "it is a named pipe", "Move it away");
        ShouldBeRefused(() => disk.Create("00000005.seg"), "00000005.seg", "it is a named pipe", "Move it away");
        using var looking = ReadOnlyDisk.Unlocked(Data);
        ShouldBeRefused(() => looking.Open("00000005.seg"), "00000005.seg", "it is a named pipe", "Move it away");
    }

    [Fact]
    public void A_directory_in_place_of_a_file_is_refused()
    {
        using var disk = FileDisk.At(Data);
        Directory.CreateDirectory(Path.Combine(Data, "00000005.seg"));

        Assert.Empty(disk.List());
        ShouldBeRefused(() => disk.Open("00000005.seg"), "00000005.seg", "There is a directory instead of a file");
    }

    [FactOn(Systems.Unix)]
    [Needs(Need.Sockets)]
    public void A_socket_in_place_of_a_file_is_refused()
    {
        using var disk = FileDisk.At(Data);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(Data, "00000005.seg")));

        ShouldBeRefused(() => disk.Open("00000005.seg"), "00000005.seg", "It is a socket");
    }

    [FactOn(Systems.Unix)]
    public void A_file_in_place_of_the_directory_is_refused_with_advice()
    {
        File.WriteAllText(Data, "");

        ShouldBeRefused(() => FileDisk.At(Data), Data, "There is a file instead of a directory");
        ShouldBeRefused(() => FileDisk.At(Path.Combine(Data, "n1")), Data, "There is a file instead of a directory");
    }

    [FactOn(Systems.Unix)]
    public void A_directory_below_a_broken_link_is_not_found()
    {
        Directory.CreateSymbolicLink(Data, _folder["unmounted"]);

        Assert.Equal(DiskFailure.NotFound, Assert.Throws<DiskException>(() => FileDisk.At(Path.Combine(Data, "n1"))).Failure);
    }

    [Fact]
    public void An_unfinished_file_is_removed_unless_another_process_writes_it()
    {
        using var disk = FileDisk.Beside(Path.Combine(_folder.Path, "friday.backup"));
        using var written = disk.Create("friday.backup.unfinished-1");
        disk.Create("friday.backup.unfinished-2").Dispose();   // As the kernel closes the files of a killed process.

        disk.DeleteAbandoned("friday.backup.unfinished-");

        Assert.Equal(["friday.backup.unfinished-1"], disk.List());
        if (OperatingSystem.IsWindows()) return;
        Assert.Equal(OwnerOnlyFile, File.GetUnixFileMode(Path.Combine(_folder.Path, "friday.backup.unfinished-1")));
    }

    [FactOn(Systems.Unix)]
    public void A_symbolic_link_in_a_shared_directory_is_not_followed()
    {
        var (victim, link) = (Path.Combine(_folder.Path, "victim"), Path.Combine(_folder.Path, "friday.backup"));
        File.WriteAllText(victim, "mine");
        File.CreateSymbolicLink(link, victim);
        using var disk = FileDisk.Beside(link);

        ShouldBeRefused(() => disk.Open("friday.backup"), "There is a symbolic link");
    }

    [FactOn(Systems.Unix)]
    public void A_directory_in_place_of_a_segment_is_reported_as_such()
    {
        using var disk = FileDisk.At(Data);
        disk.Create("00000001.seg").Dispose();
        Directory.CreateDirectory(Path.Combine(Data, "00000002.seg"));
        disk.Create("00000003.seg").Dispose();

        var error = Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(disk, LogRig.Ann, new LogSettings()));

        Assert.Contains("errno 21", error.Message, StringComparison.Ordinal);
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.Processes)]
    public void A_child_process_inherits_no_open_file()
    {
        using var disk = FileDisk.At(Data);
        using var file = disk.Create("00000001.seg");

        using var child = System.Diagnostics.Process.Start(
            new System.Diagnostics.ProcessStartInfo("ls", "-l /proc/self/fd/") { RedirectStandardOutput = true })!;
        var descriptors = child.StandardOutput.ReadToEnd();

        Assert.Contains("pipe:", descriptors, StringComparison.Ordinal);
        Assert.DoesNotContain(Data, descriptors, StringComparison.Ordinal);
    }

    // A missing source makes linkat(2) fail before it looks at the new name, as on a file system without hard links.
    [FactOn(Systems.Linux)]
    public void A_rename_finds_the_other_file_even_if_linking_fails()
    {
        using var disk = FileDisk.At(Data);
        disk.Create("b.seg").Dispose();

        Assert.False(disk.TryRenameNew("gone.new", "b.seg"));
    }

    [Theory]
    [InlineData(28, DiskFailure.NoSpace, "Make space")]
    [InlineData(122, DiskFailure.NoSpace, "quota")]
    [InlineData(27, DiskFailure.NoSpace, "LimitFSIZE")]
    [InlineData(24, DiskFailure.OutOfResources, "LimitNOFILE")]
    [InlineData(23, DiskFailure.OutOfResources, "fs.file-max")]
    [InlineData(12, DiskFailure.OutOfResources, "memory")]
    [InlineData(2, DiskFailure.NotFound, "mounted")]
    [InlineData(13, DiskFailure.Refused, "owner and mode")]
    [InlineData(1, DiskFailure.Refused, "owner and mode")]
    [InlineData(30, DiskFailure.Refused, "Mount the file system for writing")]
    [InlineData(5, DiskFailure.Broken, "Check the disk")]
    public void Every_error_has_matching_advice(int errno, object failure, string cure)
    {
        var refused = DiskErrors.Of("open", "/x", UnixConstants.Linux.ErrorOf(errno));

        Assert.Equal(failure, refused.Failure);
        Assert.StartsWith("open /x: ", refused.Message, StringComparison.Ordinal);
        Assert.False(refused.Message.EndsWith('.'), refused.Message);
        Assert.Contains(cure, refused.Advice, StringComparison.Ordinal);
        Assert.EndsWith(".", refused.Advice, StringComparison.Ordinal);
    }

    private static void ShouldBeRefused(Func<object> open, params string[] parts)
    {
        var refused = Assert.Throws<DiskException>(open);
        Assert.Equal(DiskFailure.Refused, refused.Failure);
        foreach (var part in parts) Assert.Contains(part, $"{refused.Message} {refused.Advice}", StringComparison.Ordinal);
    }
}
