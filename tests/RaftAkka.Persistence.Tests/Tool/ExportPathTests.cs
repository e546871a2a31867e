using System.IO.Pipes;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Moving;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Tool;

/// <summary>The export as a file: who may read it, what it may be called, and how users edit it.</summary>
[Needs(Need.RealTime)]
public sealed class ExportPathTests : IDisposable
{
    private const UnixFileMode OfOwner =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact, UnsupportedOSPlatform("windows")]
    [Needs(Need.Sockets)]
    public async Task Only_the_owner_can_read_any_file_of_a_journal()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows has no file modes.");
        var data = Directory.CreateDirectory(_folder["data"]);
        data.UnixFileMode = OfOwner | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        await using (var application = Start(At(data.FullName)))
        {
            await application.WriteAsync("a", "secret", new Diary.Save("secret"));
            await new JournalExport(application.System).ToFileAsync(_folder["code.jsonl"]);
            var server = (await application.Client.StatusAsync(Patience.Limit)).Servers[0];
            await application.Client.BackupAsync(server.Address, _folder["backup"]);
        }

        await JournalTool.Patient("--data", data.FullName).LinesAsync("export", _folder["tool.jsonl"]);
        using var unfinished = new ExportFile(_folder["unfinished.jsonl"]);
        unfinished.Write([]);

        // A folder that only its owner may enter protects all files below it.
        var entries = new DirectoryInfo(_folder.Path).GetFiles().Concat(data.GetFileSystemInfos()).ToList();
        Assert.Equal(3, entries.Count(entry => entry.Name.Contains(".jsonl", StringComparison.Ordinal)));
        Assert.All(entries, entry => Assert.Equal(UnixFileMode.None, entry.UnixFileMode & ~OfOwner));
    }

    [Fact]
    public async Task A_missing_folder_has_the_exception_of_other_file_operations()
    {
        await using var application = Start(At(_folder["data"]));

        await Assert.ThrowsAsync<DirectoryNotFoundException>(
            () => new JournalExport(application.System).ToFileAsync(_folder["missing/export.jsonl"]));
    }

    [SkippableFact]
    public async Task A_pipe_is_refused_and_leaves_the_journal_usable()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux opens a pipe anew by its number.");
        using var writer = new AnonymousPipeServerStream(PipeDirection.Out);
        using var reader = writer.ClientSafePipeHandle;
        await writer.WriteAsync(Export("\n", ""));
        writer.Close();
        await using var application = Start(At(_folder["data"]));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => JournalImport.FromFileAsync(application.System, $"/dev/fd/{reader.DangerousGetHandle()}"));

        Assert.Contains("Save it as a file", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1L, await application.WriteAsync("a", "one"));
    }

    [Theory]
    [InlineData("\n", "")]
    [InlineData("\r\n", "")]
    [InlineData("\r\n", "\ufeff")]
    [InlineData(" \n\n", "")]
    public void The_hash_of_all_bytes_before_the_last_line_is_accepted(string lineEnd, string start)
    {
        var path = _folder["edited.jsonl"];
        var bytes = Export(lineEnd, start);
        File.WriteAllBytes(path, bytes);
        Assert.Equal([new RawLastOffset(7)], ExportFile.Read(path));

        bytes[Array.IndexOf(bytes, (byte)'7')]++;
        File.WriteAllBytes(path, bytes);
        Assert.Throws<InvalidDataException>(() => ExportFile.Read(path).ToList());
    }

    // With the hash that 'head -n -1 | sha256sum' gives.
    private static byte[] Export(string lineEnd, string start)
    {
        var body = start + """{"type":"header","format":"raftakka-journal","version":1}""" + lineEnd
            + """{"type":"lastOffset","offset":7}""" + lineEnd;
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(body)));
        return Encoding.UTF8.GetBytes(body + $$"""{"type":"end","sha256":"{{hash}}"}""" + lineEnd);
    }
}
