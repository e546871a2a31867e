using Microsoft.Win32.SafeHandles;
using RaftAkka.Platform;

namespace RaftAkka.Tests.Platform;

/// <summary>
/// A drive in memory with the strictest rules of Windows: a deleted file occupies its name while it is open, an open file cannot be
/// replaced, sharing modes apply, a flush needs write access, and directories cannot be locked.
/// </summary>
internal sealed class FakeKernel32(SystemCallScript script, string root) : IKernel32
{
    private const uint AnyWrite = 0x40000006;

    private readonly Dictionary<string, FileRecord> _names = new() { [root] = new(0, FileAttributes.Directory) };
    private readonly Dictionary<SafeFileHandle, FileObject> _handles = [];
    private ulong _lastId;

    public int OpenHandles => _handles.Keys.Count(handle => !handle.IsClosed);

    public bool IsOwnerOnly(string path) => _names[path].IsOwnerOnly;

    public void Add(string path, FileAttributes attributes) => _names[path] = new(++_lastId, attributes);

    public string[] PathsIn(string directory) =>
        [.. _names.Keys.Where(path => Path.GetDirectoryName(path) == directory && Find(path) is not null)];

    public int CreateDirectory(string path, bool isOwnerOnly) => script.Windows(nameof(CreateDirectory), () =>
        path == root ? 5
        : Find(path) is not null ? 183
        : Find(Path.GetDirectoryName(path)!) is null ? 3
        : Done(() => _names[path] = new(++_lastId, FileAttributes.Directory) { IsOwnerOnly = isOwnerOnly }));

    public int CreateFile(string path, uint access, FileShare share, uint disposition, uint flags, out SafeFileHandle handle)
    {
        var error = script.Windows(nameof(CreateFile), () => Find(path) switch
        {
            null => disposition == 3 ? 2 : Done(() => Add(path, FileAttributes.Normal)),
            { IsDeleted: true } => 5,
            { Attributes: FileAttributes.Directory } when (flags & 0x2000000) == 0 => 5,
            { Attributes: FileAttributes.ReparsePoint } when (flags & 0x200000) == 0 => throw new InvalidOperationException("followed"),
            var file => disposition == 1 ? 80 : share == FileShare.None && UsersOf(file).Any() ? 32 : 0,
        });
        handle = new SafeFileHandle(-1, ownsHandle: false);
        if (error == 0) _handles[handle] = new(_names[path], access, share);
        return error;
    }

    public int FindFiles(string directory, List<(string Name, FileAttributes Attributes)> entries) => script.Windows(nameof(FindFiles),
        () => Done(() => entries.AddRange(PathsIn(directory).Select(path => (Path.GetFileName(path), _names[path].Attributes)))));

    public int GetFileInformation(SafeFileHandle file, out FileAttributes attributes, out FileStatus status)
    {
        var found = _handles[file].File;
        attributes = found.Attributes;
        var type = attributes == FileAttributes.Directory ? FileStatus.TypeDirectory : FileStatus.TypeRegular;
        status = new FileStatus(type, Links: 1, found.Bytes.Length, Device: 1, found.Id);
        return script.Windows(nameof(GetFileInformation), () => 0);
    }

    public int RestrictToOwner(SafeFileHandle file) => script.Windows(nameof(RestrictToOwner), () =>
        (_handles[file].Access & 0x40000) == 0 ? 5 : Done(() => _handles[file].File.IsOwnerOnly = true));

    public int LockFile(SafeFileHandle file, uint flags, long offset) => script.Windows(nameof(LockFile), () =>
        _handles[file].File.Attributes == FileAttributes.Directory ? 87
        : UsersOf(_handles[file].File).Any(other => other.Lock is { } held && ((held | flags) & 2) != 0) ? 33
        : Done(() => _handles[file].Lock = flags));

    public int MoveFile(string from, string to, uint flags) => script.Windows(nameof(MoveFile), () =>
    {
        if (Find(from) is not { } file) return 2;
        if (UsersOf(file).Any(user => !user.Share.HasFlag(FileShare.Delete))) return 32;
        if (Find(to) is not null && (flags & 1) == 0) return 183;
        if (Find(to) is { } replaced && UsersOf(replaced).Any()) return 5;
        _names.Remove(from);
        _names[to] = file;
        return 0;
    });

    public int DeleteFile(string path) =>
        script.Windows(nameof(DeleteFile), () => Find(path) is { } file ? Done(() => file.IsDeleted = true) : 2);

    public int SetEndOfFile(SafeFileHandle file, long length) => Change(nameof(SetEndOfFile), file, bytes => bytes.SetLength(length));

    public int ReadFile(SafeFileHandle file, long offset, Span<byte> buffer, out int count)
    {
        var bytes = _handles[file].File.Bytes;
        bytes.Position = offset;
        count = bytes.Read(buffer);
        return script.Windows(nameof(ReadFile), () => offset >= bytes.Length ? 38 : 0);
    }

    public int WriteFile(SafeFileHandle file, long offset, ReadOnlySpan<byte> bytes, out int count)
    {
        count = (bytes.Length + 1) / 2;   // The caller has to write the rest.
        var written = bytes[..count].ToArray();
        _handles[file].File.Bytes.Position = offset;
        return Change(nameof(WriteFile), file, content => content.Write(written));
    }

    public int FlushFileBuffers(SafeFileHandle file) => Change(nameof(FlushFileBuffers), file, bytes => bytes.Flush());

    private int Change(string call, SafeFileHandle file, Action<MemoryStream> change) =>
        script.Windows(call, () => (_handles[file].Access & AnyWrite) == 0 ? 5 : Done(() => change(_handles[file].File.Bytes)));

    private FileRecord? Find(string path) =>
        _names.TryGetValue(path, out var file) && (!file.IsDeleted || UsersOf(file).Any()) ? file : null;

    private IEnumerable<FileObject> UsersOf(FileRecord file) =>
        _handles.Where(open => !open.Key.IsClosed && open.Value.File.Id == file.Id).Select(open => open.Value);

    private static int Done(Action action)
    {
        action();
        return 0;
    }

    private sealed record FileRecord(ulong Id, FileAttributes Attributes)
    {
        public MemoryStream Bytes { get; } = new();

        public bool IsDeleted { get; set; }

        public bool IsOwnerOnly { get; set; }
    }

    private sealed record FileObject(FileRecord File, uint Access, FileShare Share)
    {
        public uint? Lock { get; set; }
    }
}
