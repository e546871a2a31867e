using RaftAkka.Log;
using RaftAkka.Platform;

namespace RaftAkka.Tests.Platform;

public sealed class WindowsFileSystemTests
{
    private const int DeviceError = 1117;

    private static readonly string Root = Path.GetFullPath("/");
    private static readonly string Data = Path.Combine(Root, "var", "data");

    private readonly SystemCallScript _script = new();
    private readonly FakeKernel32 _kernel;
    private readonly WindowsFileSystem _files;

    public WindowsFileSystemTests()
    {
        _kernel = new FakeKernel32(_script, Root);
        _files = new WindowsFileSystem(_kernel);
    }

    public static TheoryData<string> Calls => [.. typeof(IKernel32).GetMethods().Select(method => method.Name)];

    [Theory, MemberData(nameof(Calls))]
    public void The_error_of_each_call_is_reported_and_leaves_no_handle_open(string call)
    {
        _script.Fail(call, DeviceError);

        var failure = Assert.Throws<DiskException>(() =>
        {
            using var disk = FileDisk.At(Data, _files);
            using var file = disk.Create("a");
            file.Write(0, [1]);
            file.Read(0, new byte[1]);
            disk.Delete("a");
        });

        Assert.EndsWith("(Windows error 1117)", failure.Message, StringComparison.Ordinal);
        Assert.Equal((DiskFailure.Broken, 0), (failure.Failure, _kernel.OpenHandles));
    }

    [Fact]
    public void An_open_directory_cannot_be_moved()
    {
        using var disk = FileDisk.At(Data, _files);

        Assert.Equal(WindowsErrors.SharingViolation, _kernel.MoveFile(Data, Data + ".old", 0));
    }

    [Fact]
    public void Only_the_owner_has_access_to_the_data()
    {
        using var disk = FileDisk.At(Data, _files);
        disk.Create("a").Dispose();

        Assert.True(_kernel.IsOwnerOnly(Data) && _kernel.IsOwnerOnly(Path.Combine(Data, "a")));
        Assert.False(_kernel.IsOwnerOnly(Path.Combine(Root, "var")));
    }

    [Fact]
    public void Nothing_is_created_through_a_link()
    {
        using var disk = FileDisk.At(Data, _files);
        _kernel.Add(Path.Combine(Data, "link"), FileAttributes.ReparsePoint);

        Assert.Matches("^There is a symbolic link", Assert.Throws<DiskException>(() => disk.Create("link")).Advice);
        Assert.DoesNotContain(nameof(IKernel32.SetEndOfFile), _script.Calls);
    }

    [Fact]
    public void Replacing_an_open_file_fails_only_until_it_is_closed()
    {
        using var disk = FileDisk.At(Data, _files);
        disk.Create("new").Dispose();

        using (disk.Create("old")) Assert.True(Assert.Throws<DiskException>(() => disk.Rename("new", "old")).IsTemporary);

        disk.Rename("new", "old");
        Assert.Equal(["old"], disk.List());
    }

    [Fact]
    public void The_next_start_finishes_an_interrupted_deletion()
    {
        using (var disk = FileDisk.At(Data, _files))
        {
            disk.Create("a").Dispose();
            _script.Fail(nameof(IKernel32.DeleteFile), DeviceError);
            Assert.Throws<DiskException>(() => disk.Delete("a"));
        }

        FileDisk.At(Data, _files).Dispose();

        Assert.Equal([Path.Combine(Data, ".raft-lock")], _kernel.PathsIn(Data));
    }

    [Fact]
    public void A_reader_creates_no_lock_file()
    {
        using var directory = DirectoryHandle.Open(Root, _files);

        Assert.True(directory.TryLock(isExclusive: false));
        Assert.Empty(_kernel.PathsIn(Root));
    }

    [Fact]
    public void A_drive_may_lack_the_flush_of_directories_but_not_of_files()
    {
        const int InvalidFunction = 1;
        using var disk = FileDisk.At(Root, _files);
        using var file = disk.Create("a");

        _script.Fail(nameof(IKernel32.FlushFileBuffers), InvalidFunction);
        disk.SyncDirectory();

        _script.Fail(nameof(IKernel32.FlushFileBuffers), InvalidFunction);
        Assert.Throws<DiskException>(file.Sync);
    }
}
