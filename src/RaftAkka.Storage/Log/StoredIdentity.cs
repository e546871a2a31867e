using RaftAkka.Protocol;

namespace RaftAkka.Log;

/// <summary>Reads whose log a directory has, without locking or changing it.</summary>
internal static class StoredIdentity
{
    /// <summary>The id in the first valid segment header; null without one. A start reports why.</summary>
    public static ServerId? ServerIn(string directory) => In(directory)?.Server;

    /// <summary>The same, with the cluster and the group.</summary>
    public static LogIdentity? In(string directory) => OrDefault(() =>
    {
        using var disk = ReadOnlyDisk.Unlocked(directory);
        return disk.List().Where(name => SegmentHeader.TryParseName(name, out _))
            .Select(name => OrDefault(() => In(disk, name))).FirstOrDefault(id => id is not null);
    });

    private static LogIdentity In(ReadOnlyDisk disk, string segment)
    {
        using var file = disk.Open(segment);
        var bytes = new byte[SegmentHeader.Bytes];
        var errors = new LogErrors(LogIdentity.Unknown, disk.Location);
        return SegmentHeader.Decode(bytes.AsSpan(0, file.Read(0, bytes)), segment, errors).Identity;
    }

    private static LogIdentity? OrDefault(Func<LogIdentity?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is DiskException or UnusableLogException)
        {
            return null;
        }
    }
}
