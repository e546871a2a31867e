namespace RaftAkka.Snapshots;

/// <summary>What the scrub knows about a file that it cannot find.</summary>
internal enum Absence
{
    /// <summary>The file is there, so the error has another cause.</summary>
    None,

    /// <summary>The previous pass did not miss the file. It may return.</summary>
    New,

    /// <summary>Two passes in a row have missed the file, so it counts as lost.</summary>
    Lasting,

    /// <summary>
    /// The directory of the live state is not at its path. No checkpoint can be read or written meanwhile.
    /// </summary>
    StateIsAway,

    /// <summary>The file is lost, and so is the directory of the live state.</summary>
    StateIsDeleted,
}

/// <summary>The files that the scrub has missed in this pass and in the previous one.</summary>
internal sealed class MissingFiles
{
    private HashSet<string> _before = [];
    private HashSet<string> _now = [];

    public Absence Note(string name)
    {
        _now.Add(name);
        return _before.Contains(name) ? Absence.Lasting : Absence.New;
    }

    public void EndPass()
    {
        _before = _now;
        _now = [];
    }
}
