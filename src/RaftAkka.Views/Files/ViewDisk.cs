using RaftAkka.Hosting.Systems;
using RaftAkka.Platform;
using RaftAkka.Server.State;

namespace RaftAkka.Views.Files;

/// <summary>The part of a disk that a view may still take.</summary>
/// <param name="Bytes">The free space without the reserve; negative if the disk has less.</param>
/// <param name="Allowance">
/// The part of the reserve that a view may use. When the journal fills the disk, it lets a view take the last
/// events and a purge, so that queries still work.
/// </param>
internal readonly record struct ViewSpace(long Bytes, long Allowance)
{
    public static readonly ViewSpace Unlimited = new(long.MaxValue / 2, 0);

    /// <summary>The most that work may take which frees its space again.</summary>
    public long TemporaryBytes => Math.Max(Bytes, Allowance);
}

/// <summary>
/// Keeps a view out of the space that the journal needs. If the journal's server of this process is on the
/// view's disk, the server's own rule decides. Otherwise a little stays free for other processes.
/// </summary>
/// <param name="folder">The view's folder.</param>
/// <param name="server">Returns the journal's server in this process; null if there is none.</param>
internal sealed class ViewDisk(string folder, Func<IRaftServer?> server)
{
    private const long AllowanceBytesMax = 64 * 1024 * 1024;

    /// <summary>Whether SQLite's temporary files, such as the copy of a VACUUM, take its space.</summary>
    public bool HasTemporaryFiles => !OperatingSystem.IsLinux() || Has(
        Environment.GetEnvironmentVariable("SQLITE_TMPDIR") ?? Environment.GetEnvironmentVariable("TMPDIR")
        ?? "/var/tmp");

    public ViewSpace Measure()
    {
        if (DiskSpace.FreeBytesIn(folder) is not { } free) return ViewSpace.Unlimited;

        var (usable, step) = (free, new DriveInfo(folder).TotalSize / 64);
        if (server() is HostedGroup { Settings: var settings, Meter: { Last: { } last } meter }
            && Has(settings.DataDirectory))
        {
            if (!settings.ReservesDiskSpace) return new ViewSpace(free, 0);

            var usage = last with { Free = free };
            (usable, step) = (DiskReserve.BytesForOthers(settings, usage, meter.StateBytes), usage.Step);
        }

        // The allowance may be taken twice, in the write-ahead log and in the file.
        var allowance = Math.Min(2 * step, AllowanceBytesMax);
        return new ViewSpace(usable - (2 * allowance), Math.Min(allowance, free / 4));
    }

    private bool Has(string directory) =>
        FileIdentity.Of(directory) is not { } other || FileIdentity.Of(folder) is not { } own
        || other.Device == own.Device;
}
