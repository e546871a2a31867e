// Only real nodes have such files, and nothing depends on their durability.
#pragma warning disable RS0030

using RaftAkka.Platform;

namespace RaftAkka.Peers;

/// <summary>
/// A small text file in the folder <c>peers</c> that helps a server whose log is damaged. It is only a hint,
/// so it is written in the background and not synced, and a failure is ignored. Thread-safe.
/// </summary>
/// <param name="directory">The data directory.</param>
/// <param name="name">The file's name.</param>
/// <param name="isNeeded">Whether lines are worth a new file. An existing one is kept current.</param>
internal sealed class HintFile(string directory, string name, Func<string[], bool> isNeeded)
{
    private const int LinesMax = 1000;

    private readonly FilePath _folder = new(Path.GetFullPath(Path.Combine(directory, "peers")));
    private readonly string _file = Path.Combine(directory, "peers", name);
    private readonly Lock _writing = new();
    private volatile string[] _latest = [];
    private string[]? _flushed;

    /// <summary>The lines of the last <see cref="Write"/>; none before the first.</summary>
    public IReadOnlyList<string> Latest => _latest;

    /// <summary>The lines on the disk; none if the file is missing or cannot be read.</summary>
    public IReadOnlyList<string> Read()
    {
        try
        {
            return File.Exists(_file) ? [.. File.ReadLines(_file).Take(LinesMax)] : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Never waits for the disk.</summary>
    public void Write(string[] lines)
    {
        if (lines.SequenceEqual(_latest)) return;

        _latest = lines;
        ThreadPool.UnsafeQueueUserWorkItem(_ => Flush(), null);
    }

    /// <summary>Puts the latest lines on the disk, unless there are none or that was tried already.</summary>
    public void Flush()
    {
        lock (_writing)
        {
            var latest = _latest;
            if (latest is [] || ReferenceEquals(latest, _flushed)) return;

            _flushed = latest;
            var isCurrent = File.Exists(_file) ? Read().SequenceEqual(latest) : !isNeeded(latest);

            // A data directory that was deleted meanwhile must not come back.
            if (!isCurrent && Directory.Exists(directory)) Replace(latest);
        }
    }

    // If the process is killed or the disk is full, the old lines stay.
    private void Replace(string[] lines)
    {
        var draft = $"{_file}.new";
        try
        {
            FileSystems.Current.CreateDirectory(_folder, isOwnerOnly: true);
            File.WriteAllLines(draft, lines);
            File.Move(draft, _file, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start tries again.
        }
    }
}
