using System.Text;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Snapshots;

/// <summary>
/// The files of a checkpoint. They stand in a snapshot in place of the machine's state, as
/// <see cref="BinaryWriter"/> writes them: an i32 count, then for each file a string and an i64 length.
/// </summary>
internal sealed record CheckpointManifest(IReadOnlyList<CheckpointFile> Files) : ISnapshotSource
{
    /// <summary>What to do about a <see cref="ProblemIn"/>.</summary>
    public const string Advice = "Put the file back. If no snapshot is usable, replace this server, or "
        + "restore a backup if it is the only one.";

    public long Bytes => Files.Sum(file => file.Bytes);

    public static CheckpointManifest Read(Stream source)
    {
        using var reader = new BinaryReader(source, Encoding.UTF8, leaveOpen: true);
        var files = new List<CheckpointFile>();
        for (var count = reader.ReadInt32(); files.Count < count;)
            files.Add(new CheckpointFile(reader.ReadString(), reader.ReadInt64()));
        return new CheckpointManifest(files);
    }

    /// <summary>
    /// Throws if a file is missing from a directory, or is the one that an engine found damaged.
    /// </summary>
    public void Check(string snapshot, string? directory, Exception? damage)
    {
        // The snapshot counts as unreadable and keeps its name, because the operator may put the file back.
        if (directory is not null && ProblemIn(directory) is { } problem)
            throw new DiskException(
                $"{snapshot}: {problem}", DiskFailure.Broken, new DamagedSnapshotException(problem))
            {
                Advice = Advice,
            };

        // A file that the engine has missed is back, or was not this checkpoint's.
        if (damage is StorageException { IsMissing: false, DamagedFile: var damaged }
            && Files.Any(file => file.Path.Contains(damaged, StringComparison.Ordinal)))
            throw new DamagedSnapshotException($"The checkpoint of {snapshot} is damaged: {damage.Message}.");
    }

    /// <summary>The first file that is missing or has another length; null if there is none.</summary>
    public string? ProblemIn(string directory)
    {
        foreach (var (path, bytes) in Files)
        {
            var file = new FileInfo(Path.Combine(directory, path));
            if (!file.Exists || file.Length != bytes)
                return $"its checkpoint needs {file.FullName} with {bytes} bytes, but the file "
                    + (file.Exists ? $"has {file.Length}" : "is missing");
        }

        return null;
    }

    public void WriteTo(Stream destination)
    {
        using var writer = new BinaryWriter(destination, Encoding.UTF8, leaveOpen: true);
        writer.Write(Files.Count);
        foreach (var (path, bytes) in Files)
        {
            writer.Write(path);
            writer.Write(bytes);
        }
    }

    public void Dispose()
    {
    }
}
