using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>Inspects the snapshots in a data directory. Unlike a start, it verifies all of them.</summary>
/// <param name="disk">The snapshot directory; null if it does not exist.</param>
/// <param name="identity">The expected owner; null if it is unknown.</param>
/// <param name="stateDirectory">Where the files of checkpoints are.</param>
internal sealed class SnapshotInspection(IDisk? disk, LogIdentity? identity, string stateDirectory)
{
    private readonly List<SnapshotReport> _snapshots = [];
    private readonly List<string> _leftovers = [];
    private readonly List<string> _damages = [];
    private readonly List<string> _damagesOfReplaced = [];

    /// <summary>Whether there are no complete or partial snapshots.</summary>
    public bool IsEmpty => _snapshots.Count == 0 && _leftovers.Count == 0;

    public IReadOnlyList<SnapshotReport> Snapshots => _snapshots;

    public IReadOnlyList<string> Leftovers => _leftovers;

    public IReadOnlyList<string> Damages => _damages;

    /// <summary>The damages of snapshots that a start does not read, because a newer one is valid.</summary>
    public IReadOnlyList<string> DamagesOfReplaced => _damagesOfReplaced;

    /// <summary>The last entry of the newest valid snapshot.</summary>
    public EntryId NewestValid { get; private set; }

    /// <summary>The encoded configuration of that snapshot; empty if there is none.</summary>
    public ReadOnlyMemory<byte> NewestConfiguration { get; private set; }

    public void Run()
    {
        if (disk is null) return;
        foreach (var name in disk.List().Reverse())   // The newest snapshot comes first, as at a start.
        {
            if (SnapshotFileNames.FinishedIn(name) is { } last) Verify(name, last);
            else if (Leftover(name) is { } leftover) _leftovers.Insert(0, $"{name}: {leftover}");
        }

        if (OutvotedMarker.Find(disk.List()) is { } index)
            _damages.Add($"The state of this server was outvoted at index {index}, so its snapshots may be wrong. "
                + "Start it, and run 'raftakka repair'. If no other server and no backup is left, delete "
                + $"{SnapshotFileNames.Directory}/{OutvotedMarker.NameOf(index)} to accept this state.");
    }

    private void Verify(string name, EntryId last)
    {
        using var file = disk!.Open(name);
        var (isSound, bytes) = (false, file.Length);
        try
        {
            var owner = identity ?? OwnerOf(file, name);
            var verified = IncomingSnapshot.Verify(file, owner, ErrorsOf(owner, name));
            isSound = verified.Last == last;
            if (!isSound) AddDamage($"{name}: it is the snapshot of {verified.Last}. The file was renamed.", advice: "");
            else if (verified.IsCheckpoint) isSound = HasCheckpoint(name, verified, owner);
            bytes = verified.TotalBytes;
            if (isSound && NewestValid == EntryId.Zero) (NewestValid, NewestConfiguration) = (last, verified.Head.Configuration);
        }
        catch (DamagedSnapshotException e)
        {
            AddDamage(e.Message, "\nA start renames it, and continues with the previous snapshot, if that and the "
                + "log are sufficient. Check the disk.");
        }
        catch (UnusableLogException e)
        {
            AddDamage(e.Message, advice: "");
        }
        catch (DiskException e) when (e.Failure == DiskFailure.Broken)
        {
            AddDamage(e.Message, "\nA start leaves it unchanged, and continues with the previous snapshot, if that and the "
                + $"log are sufficient. {e.Advice}");
        }

        _snapshots.Insert(0, new SnapshotReport(name, bytes, last, isSound));
    }

    // Only the engine can read the files.
    private bool HasCheckpoint(string name, StoredSnapshot snapshot, LogIdentity owner)
    {
        using var reader = new SnapshotFileReader(disk!.Open(name), owner, snapshot, ErrorsOf(owner, name));
        if (CheckpointManifest.Read(reader.Open(SnapshotSection.Machine)).ProblemIn(stateDirectory) is not { } problem) return true;

        AddDamage($"{name}: {problem}.", "\nA start continues with the previous snapshot, if that and the log are "
            + $"sufficient. {CheckpointManifest.Advice}");
        return false;
    }

    private void AddDamage(string facts, string advice)
    {
        if (NewestValid == EntryId.Zero)
            _damages.Add(facts + advice);
        else
            _damagesOfReplaced.Add($"{facts}\nThe server does not need it, because there is a newer one. Delete the file, and "
                + "check the disk.");
    }

    private LogIdentity OwnerOf(IDiskFile file, string name)
    {
        var header = SnapshotFileHeader.Read(file, ErrorsOf(LogIdentity.Unknown, name));
        return LogIdentity.Unknown with { Cluster = header.Cluster, Group = header.Group };
    }

    private SnapshotFileErrors ErrorsOf(LogIdentity owner, string name) => new(owner, disk!.Location, name);

    private static string? Leftover(string name) => name switch
    {
        _ when SnapshotFileNames.IsUnfinished(name) => "an incomplete snapshot; a start deletes it.",
        _ when SnapshotFileNames.SetAsideIn(name) is not null => "a damaged snapshot that a start has renamed.",
        _ when SnapshotFileNames.ReceivedIn(name) is not null => "a partially received snapshot; the server resumes "
            + "receiving it.",
        _ => null,
    };
}
