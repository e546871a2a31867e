// It moves whole directories, which IDisk lacks. The simulator has an IOldData of its own.
#pragma warning disable RS0030

using System.Globalization;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Log;

/// <summary>
/// Old data in <c>set-aside/LABEL</c> below the data directory, laid out like a data directory. Files are
/// only renamed. A subdirectory on another volume gets a <c>set-aside</c> of its own. An empty file
/// <c>set-aside/reserved-ID</c> notes the disk id of the next log.
/// </summary>
/// <param name="directory">The data directory.</param>
/// <param name="subdirectories">Its subdirectories with snapshots and states.</param>
/// <param name="isForeign">Whether an entry of a subdirectory, given both names, is not ours.</param>
internal sealed class OldDataFolder(
    string directory, IReadOnlyList<string> subdirectories, Func<string, string, bool> isForeign) : IOldData
{
    public const string Name = "set-aside";

    private const string ReservedPrefix = "reserved-";

    private string Root => Path.Combine(directory, Name);

    private string[] Reservations =>
        Directory.Exists(Root) ? Directory.GetFiles(Root, ReservedPrefix + "*") : [];

    private IEnumerable<string> Labels => subdirectories.Prepend("")
        .Select(below => Path.GetFullPath(Path.Combine(directory, below, Name)))
        .Where(Directory.Exists).SelectMany(Directory.GetDirectories)
        .Where(place => Path.GetFileName(place) is { Length: 16 } label && label.All(char.IsAsciiHexDigit));

    public string? Find() =>
        Guarded(() => string.Join(" and ", Labels.Order(StringComparer.Ordinal))) is { Length: > 0 } places
            ? places
            : null;

    public DiskId? FindReserved() => Guarded(() => Reservations is [var only] ? DiskIn(only) : null);

    public void Reserve(DiskId disk) => Guarded(() =>
    {
        var folders = subdirectories.Select(name => Path.Combine(directory, name));
        foreach (var below in folders.Where(Directory.Exists))
        {
            var place = Path.Combine(below, Name);
            DirectoryHandle.Create(place);
            DeleteIfEmpty(place);
        }

        DirectoryHandle.Create(Root);
        foreach (var other in Reservations.Where(file => DiskIn(file) != disk)) File.Delete(other);
        File.WriteAllBytes(Path.Combine(Root, ReservedPrefix + disk), []);
        Sync(Root);
        return true;
    });

    public void EndReservation() => Guarded(() =>
    {
        foreach (var file in Reservations) File.Delete(file);
        Sync(Root);
        return true;
    });

    public void Take(IReadOnlyList<string> logFiles, string label) => Guarded(() =>
    {
        var place = Path.Combine(directory, Name, label);
        DirectoryHandle.Create(place);
        foreach (var name in subdirectories)
        {
            var below = new DirectoryInfo(Path.Combine(directory, name));
            if (!below.Exists) continue;

            var own = below.GetFileSystemInfos().Select(entry => entry.Name)
                .Where(entry => entry != Name && !isForeign(name, entry)).ToList();
            var gathered = Path.Combine(below.FullName, Name, label);
            if (own.Count > 0) MoveInto(gathered, below.FullName, own);
            if (below.LinkTarget is null && TryMove(gathered, Path.Combine(place, name)))
                DeleteIfEmpty(Path.GetDirectoryName(gathered)!);
        }

        MoveInto(place, directory, logFiles);
        return true;
    });

    public void Delete(Action<Exception> failed)
    {
        // Listed now, so that the data of a later repair is not among them.
        Try(() =>
        {
            var labels = Labels.ToArray();

            // Gigabytes take seconds, for which the log must not wait.
            new Thread(() => Try(() => Array.ForEach(labels, DeleteLabel))) { IsBackground = true }
                .UnsafeStart();
        });

        void Try(Action action)
        {
            try
            {
                action();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                failed(e);
            }
        }
    }

    private static void DeleteLabel(string label)
    {
        Directory.Delete(label, recursive: true);
        DeleteIfEmpty(Path.GetDirectoryName(label)!);
    }

    private static void DeleteIfEmpty(string place)
    {
        if (!Directory.EnumerateFileSystemEntries(place).Any()) Directory.Delete(place);
    }

    // Fails if there is nothing to move, or if the target is on another volume.
    private static bool TryMove(string from, string to)
    {
        try
        {
            Directory.Move(from, to);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static void MoveInto(string place, string from, IEnumerable<string> names)
    {
        DirectoryHandle.Create(place);
        foreach (var name in names)
        {
            var (source, target) = (Path.Combine(from, name), Path.Combine(place, name));
            if (Directory.Exists(source)) Directory.Move(source, target);
            else File.Move(source, target, overwrite: true);
        }

        Sync(place);
        Sync(from);
    }

    private static void Sync(string changed)
    {
        using var handle = DirectoryHandle.Open(changed);
        handle.Sync();
    }

    private static DiskId? DiskIn(string reservation)
    {
        var digits = Path.GetFileName(reservation)[ReservedPrefix.Length..];
        var isId =
            long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id);
        var disk = new DiskId(id);
        return isId && disk != DiskId.Unknown && disk != DiskId.RolledBack ? disk : null;
    }

    private T Guarded<T>(Func<T> operation)
    {
        try
        {
            return operation();
        }
        catch (Exception e) when (e is (IOException and not DiskException) or UnauthorizedAccessException)
        {
            throw new DiskException(
                $"keep old data in {Path.Combine(directory, Name)}: {e.Message.TrimEnd('.')}",
                DiskFailure.Refused, e);
        }
    }
}
