using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Platform;

/// <summary>What the log needs from every operating system: from the real one, and from a fake of each.</summary>
public sealed class FileSystemTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly SystemCallScript _script = new();

    public static TheoryData<string> All => ["real", "macOS", "Windows"];

    private string Data => Path.Combine(_folder.Path, "var", "data");

    public void Dispose() => _folder.Dispose();

    [SkippableTheory, MemberData(nameof(All))]
    public void An_allocated_file_has_zeros_around_its_bytes(string system)
    {
        using var disk = FileDisk.At(Data, FileSystemOf(system));
        using var file = disk.Create("a");
        var buffer = new byte[20];

        file.Allocate(10_000);
        file.Write(9_996, [1, 2, 3]);
        file.Sync();

        Assert.Equal([0, 1, 2, 3, 0], buffer[..file.Read(9_995, buffer)]);
        Assert.Equal(10_000, file.Length);
        Assert.Null(disk.Problem);
    }

    [SkippableTheory, MemberData(nameof(All))]
    public void A_rename_replaces_a_file_only_on_request_and_creating_it_again_empties_it(string system)
    {
        using var disk = FileDisk.At(Data, FileSystemOf(system));
        using var file = disk.Create("a");
        file.Write(0, [1]);
        disk.Create("b").Dispose();

        Assert.False(disk.TryRenameNew("a", "b"));
        Assert.True(disk.TryRenameNew("a", "c"));
        disk.Rename("c", "b");
        Assert.Equal(["b"], disk.List());

        disk.Create("b").Dispose();
        Assert.Equal(0, file.Length);
    }

    // A follower may still receive a snapshot that a newer one has replaced.
    [SkippableTheory, MemberData(nameof(All))]
    public void A_deleted_file_frees_its_name_and_stays_readable_while_it_is_open(string system)
    {
        using var disk = FileDisk.At(Data, FileSystemOf(system));
        using var file = disk.Create("a");
        file.Write(0, [1]);

        disk.Delete("a");
        disk.Delete("a");
        Assert.Empty(disk.List());

        disk.Create("a").Dispose();
        Assert.Equal(1, file.Read(0, new byte[2]));
    }

    [SkippableTheory, MemberData(nameof(All))]
    public void A_directory_has_one_node_or_several_readers(string system)
    {
        var files = FileSystemOf(system);
        using var node = FileDisk.At(Data, files);
        using DirectoryHandle first = DirectoryHandle.Open(Data, files), second = DirectoryHandle.Open(Data, files);
        Assert.Equal(DiskFailure.Locked, Assert.Throws<DiskException>(() => FileDisk.At(Data, files)).Failure);
        Assert.False(first.TryLock(isExclusive: false));

        node.Dispose();

        Assert.True(first.TryLock(isExclusive: false));
        Assert.True(second.TryLock(isExclusive: false));
        Assert.Equal(DiskFailure.Locked, Assert.Throws<DiskException>(() => FileDisk.At(Data, files)).Failure);
    }

    [SkippableTheory, MemberData(nameof(All))]
    public void Files_and_directories_are_told_apart(string system)
    {
        var files = FileSystemOf(system);
        using var disk = FileDisk.At(Data, files);
        disk.Create("file").Dispose();
        DirectoryHandle.Create(Path.Combine(Data, "directory"), files);

        Assert.Equal(["file"], disk.List());
        Assert.Matches("^There is a directory", Assert.Throws<DiskException>(() => disk.Open("directory")).Advice);
        Assert.Matches("^There is a file", Assert.Throws<DiskException>(() => FileDisk.At(Path.Combine(Data, "file"), files)).Advice);
    }

    [SkippableTheory]
    [InlineData("Linux", "fdatasync", "fsync", 5)]
    [InlineData("Linux", "fdatasync", "fsync", 28)]
    [InlineData("macOS", "F_FULLFSYNC", "F_FULLFSYNC", 5)]
    [InlineData("macOS", "F_FULLFSYNC", "F_FULLFSYNC", 28)]
    [InlineData("Windows", "FlushFileBuffers", "FlushFileBuffers", 1117)]
    [InlineData("Windows", "FlushFileBuffers", "FlushFileBuffers", 112)]
    public void A_failed_sync_is_final_even_for_lack_of_space(string system, string ofFile, string ofDirectory, int error)
    {
        using var disk = FileDisk.At(Data, FileSystemOf(system));
        using var file = disk.Create("a");

        _script.Fail(ofFile, error);
        var failure = Assert.Throws<DiskException>(file.Sync);
        Assert.Equal(DiskFailure.Broken, failure.Failure);
        Assert.Matches($@"^{ofFile} .* {error}\)$", failure.Message);

        _script.Fail(ofDirectory, error);
        Assert.Equal(DiskFailure.Broken, Assert.Throws<DiskException>(disk.SyncDirectory).Failure);
    }

    [SkippableTheory]
    [InlineData("Linux", "fdatasync", 4, "fdatasync")]
    [InlineData("macOS", "F_FULLFSYNC", 4, "F_FULLFSYNC")]
    [InlineData("macOS", "F_FULLFSYNC", 45, "fsync")]
    public void An_interrupted_sync_is_repeated_and_an_unsupported_one_replaced(string system, string call, int error, string next)
    {
        using var disk = FileDisk.At(Data, FileSystemOf(system));
        using var file = disk.Create("a");
        _script.Calls.Clear();
        _script.Fail(call, error);

        file.Sync();

        Assert.Equal([call, next], _script.Calls);
    }

    [SkippableTheory]
    [InlineData("Linux", "fallocate", 122, 95)]
    [InlineData("macOS", "F_PREALLOCATE", 69, 45)]
    [InlineData("Windows", "SetEndOfFile", 112, 50)]
    public void An_allocation_fails_without_space_and_writes_zeros_without_support(string system, string call, int full, int unsupported)
    {
        using var disk = FileDisk.At(Data, FileSystemOf(system));
        using var file = disk.Create("a");

        _script.Fail(call, full);
        Assert.Equal(DiskFailure.NoSpace, Assert.Throws<DiskException>(() => file.Allocate(100_000)).Failure);
        Assert.Equal(0, file.Length);

        _script.Fail(call, unsupported);
        file.Allocate(100_000);
        Assert.Equal(100_000, file.Length);
    }

    [FactOn(Systems.Linux)]
    public void MacOS_reserves_only_the_new_bytes_and_creates_nothing_through_a_link()
    {
        var mac = new FakeMac(_script);
        using var disk = FileDisk.At(Data, mac);
        using var file = disk.Create("a");
        File.CreateSymbolicLink(Path.Combine(Data, "link"), "a");

        file.Allocate(4096);
        file.Allocate(8192);

        Assert.Equal(8192, mac.Reserved);
        Assert.Matches("^There is a symbolic link", Assert.Throws<DiskException>(() => disk.Create("link")).Advice);
    }

    private IFileSystem FileSystemOf(string system)
    {
        Skip.If(system is "Linux" or "macOS" && !OperatingSystem.IsLinux(), "this fake runs on top of Linux");
        return system switch
        {
            "Linux" => new FakeLinux(_script),
            "macOS" => new FakeMac(_script),
            "Windows" => new WindowsFileSystem(new FakeKernel32(_script, _folder.Path)),
            _ => FileSystems.Current,
        };
    }
}
