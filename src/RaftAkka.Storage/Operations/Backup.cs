using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;

namespace RaftAkka.Operations;

/// <summary>
/// A completely verified backup file, which has the format of a snapshot.
/// </summary>
internal sealed class Backup
{
    private readonly IDisk _place;
    private readonly string _name;
    private readonly LogIdentity _source;
    private readonly SnapshotFileErrors _errors;

    private Backup(IDisk place, string name, LogIdentity source, StoredSnapshot snapshot)
    {
        (_place, _name, _source, Snapshot) = (place, name, source, snapshot);
        _errors = new SnapshotFileErrors(source, place.Location, name);
    }

    /// <summary>The snapshot in the backup.</summary>
    public StoredSnapshot Snapshot { get; }

    /// <summary>The cluster from which it was taken.</summary>
    public ClusterId Cluster => _source.Cluster;

    /// <summary>That cluster's founding id; none in an imported backup, or one of an early release.</summary>
    public FoundingId Founding => ConfigurationCodec.TryDecode(Snapshot.Head.Configuration.Span, out var members)
        ? members.Founding
        : FoundingId.None;

    /// <summary>The Raft group.</summary>
    public GroupName Group => _source.Group;

    public bool IsJournal => ReadLabel().Kind == StateKind.Journal;

    /// <summary>
    /// Like <see cref="Open"/>, for a file that an operator has specified. Rejects an archive.
    /// </summary>
    public static Backup OpenNamed(IDisk place, string name)
    {
        Archives.Refuse(place, name);
        return Open(place, name);
    }

    /// <summary>Opens a backup and verifies the whole file.</summary>
    /// <exception cref="DamagedSnapshotException">The file is damaged, or is not a backup.</exception>
    /// <exception cref="UnusableLogException">The file has an unknown format.</exception>
    public static Backup Open(IDisk place, string name)
    {
        var reader = new LogIdentity(new ClusterId("any"), new GroupName("any"), new ServerId("backup"));
        var errors = new SnapshotFileErrors(reader, place.Location, name);
        using var whole = place.Open(name);
        var file = new ReadOnlyDisk.ReadOnlyFile(whole, BackupTrailer.Verify(whole, errors));
        var header = SnapshotFileHeader.Read(file, errors);
        var source = reader with { Cluster = header.Cluster, Group = header.Group };
        var snapshot = IncomingSnapshot.Verify(file, source, new SnapshotFileErrors(source, place.Location, name));
        if (snapshot.IsCheckpoint)
            throw new UnusableLogException(
                $"{name} in {place.Location} is not a backup: it only names a checkpoint in its server's subdirectory "
                + $"'{StateStorage.Directory}'. Take a backup with 'raftakka backup', if need be after 'raftakka recover'.");

        return new Backup(place, name, source, snapshot);
    }

    /// <summary>Reads the kind of state machine and, for a journal, its last offset.</summary>
    public StateLabel ReadLabel()
    {
        using var reader = Read();
        return StateLabel.Of(reader);
    }

    /// <summary>Opens the backup to read its sections, which verifies them again.</summary>
    public SnapshotFileReader Read() =>
        new(new ReadOnlyDisk.ReadOnlyFile(_place.Open(_name), Snapshot.Bytes), _source, Snapshot, _errors);
}
