using Microsoft.Win32.SafeHandles;
using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Platform;

/// <summary>What cannot be read for a moment is not deleted.</summary>
public sealed class MissingNamesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public void A_directory_lacks_only_the_names_that_do_not_exist()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, "db"));
        using var directory = DirectoryHandle.Open(_folder.Path);

        Assert.Equal((false, true), (directory.Lacks("db"), directory.Lacks("other")));
    }

    [FactOn(Systems.Linux)]
    public void An_input_output_error_proves_no_absence()
    {
        using var directory = DirectoryHandle.Open(_folder.Path, new UnreadableLinux());

        Assert.Equal((false, false), (directory.HasDirectory("db"), directory.Lacks("db")));
    }

    public void Dispose() => _folder.Dispose();

    private sealed class UnreadableLinux : LinuxFileSystem
    {
        protected override SystemError? GetStatus(
            SafeFileHandle directory, string name, bool followsLinks, out FileStatus status)
        {
            status = default;
            return new SystemError(SystemErrorKind.Other, "Input/output error");
        }
    }
}
