using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Operations;

/// <summary>Inspects the log in a data directory.</summary>
/// <param name="disk">The directory, which must ignore all changes.</param>
internal sealed class LogInspection(IDisk disk)
{
    private readonly List<string> _leftovers = [];
    private readonly List<string> _damages = [];
    private List<SegmentReport> _segments = [];

    /// <summary>Whether the directory contains no log files.</summary>
    public bool IsEmpty { get; private set; }

    public LogIdentity? Identity { get; private set; }

    /// <summary>The id of the disk on which the log was created.</summary>
    public DiskId Disk { get; private set; }

    /// <inheritdoc cref="DataReport.Doubt"/>
    public Term? Doubt { get; private set; }

    public LogContents Contents { get; private set; } = new(EntryId.Zero, EntryId.Zero);

    public IReadOnlyList<SegmentReport> Segments => _segments;

    public IReadOnlyList<string> Leftovers => _leftovers;

    public IReadOnlyList<string> Damages => _damages;

    public void Run()
    {
        var names = disk.List();
        var segments = names.Where(name => SegmentHeader.TryParseName(name, out _)).ToList();
        IsEmpty = segments.Count == 0 && !names.Contains(SegmentedLog.RestoreMarker) && !names.Contains(ControlFile.Name);
        foreach (var name in names.Where(SegmentHeader.IsUnfinished))
            _leftovers.Add($"{name}: a segment that was never used; a start deletes it.");

        _segments = [.. segments.Select(Measured)];
        var header = segments.Select(HeaderIn).FirstOrDefault(header => header is not null);
        (Identity, Disk) = (header?.Identity, header?.Disk ?? DiskId.Unknown);
        if (!IsEmpty) Recover();
    }

    private void Recover()
    {
        // Default settings are fine, because only a new log uses them.
        var errors = new LogErrors(Identity ?? LogIdentity.Unknown, disk.Location);
        using var control = new ControlFile(disk);
        var recovery = new LogRecovery(disk, control, Identity ?? LogIdentity.Unknown, new LogSettings(), errors)
        {
            IsInspection = true,
        };
        try
        {
            var found = recovery.Run();
            found.Last.Dispose();
            Doubt = found.Doubt;
            if (found.BytesCut > 0)
                _leftovers.Add($"{found.Last.Name}: {found.BytesCut} bytes after byte {found.End}, which a start removes. They "
                    + "are an unacknowledged write that a crash interrupted, or an acknowledged write whose end the disk "
                    + "has lost; the log cannot distinguish the two.");
            if (control.WasDamaged) _leftovers.Add($"{ControlFile.Name}: a damaged control file; a start replaces it.");
            if (found.Doubt != Term.Zero)
                _leftovers.Add($"The log may lack acknowledged entries up to term {found.Doubt}. The server is "
                    + "doubtful until a leader has brought it up to date.");
        }
        catch (UnusableLogException e)
        {
            _damages.Add(e.Message);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.Broken)
        {
            _damages.Add($"The log cannot be read: {e.Message}. {e.Advice}");
        }

        Contents = recovery.Contents;
        var ranges = Contents.Segments.ToDictionary(range => SegmentHeader.NameOf(range.Number));
        _segments = [.. _segments.Select(segment => ranges.TryGetValue(segment.Name, out var range)
            ? segment with { First = IdOf(range.First), Last = IdOf(range.Last) }
            : segment)];
    }

    private SegmentReport Measured(string name)
    {
        using var file = disk.Open(name);
        return new SegmentReport(name, file.Length, First: null, Last: null);
    }

    private SegmentHeader? HeaderIn(string name)
    {
        using var file = disk.Open(name);
        var bytes = new byte[SegmentHeader.Bytes];
        try
        {
            return SegmentHeader.Decode(bytes.AsSpan(0, file.Read(0, bytes)), name, new LogErrors(LogIdentity.Unknown, disk.Location));
        }
        catch (Exception e) when (e is UnusableLogException or DiskException { Failure: DiskFailure.Broken })
        {
            return null;   // The recovery reports the problem.
        }
    }

    private EntryId IdOf(LogIndex index) => new(Contents.TermAt(index) ?? Term.Zero, index);
}
