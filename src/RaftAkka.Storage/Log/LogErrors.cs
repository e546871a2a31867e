using RaftAkka.Protocol.Entries;

namespace RaftAkka.Log;

/// <summary>All error messages of the log.</summary>
internal sealed class LogErrors(LogIdentity identity, string location)
{
    private string Node => identity == LogIdentity.Unknown ? "raft" : $"raft {identity.Server}";

    private string Advice => $"{ManualAdvice} A server with peers and raft.healing.enabled does that by itself.";

    private string ManualAdvice =>
        $"Restore the file, or remove {(identity == LogIdentity.Unknown ? "this server" : identity.Server)} from the cluster and "
        + "add it again under a new server id.";

    public UnusableLogException Damaged(
        string file, long at, string found, string evidence, uint checksum = 0) => Damage(
        new(DamageKind.InvalidBytes, $"log segment {file} in {location} is damaged at byte {at}: {found}.")
        {
            File = file,
            Offset = at,
            Checksum = checksum,
        },
        $"{evidence}\n"
        + "The node stops rather than forget entries or votes that it may have acknowledged.\n" + Advice);

    public UnusableLogException Missing(string file, string evidence) => Damage(
        new(DamageKind.MissingSegment, $"log segment {file} is missing from {location}: {evidence}.")
        {
            File = file,
        },
        "The node does not start without entries or votes that it may have acknowledged.\n" + Advice);

    public UnusableLogException EndIsLost(string file, int end, EntryPosition stop) => Damage(
        new(DamageKind.LostEnd,
            $"the log in {location} is damaged: its valid records end at byte {end} of {file}.")
        {
            File = file,
            Offset = end,
        },
        $"At an orderly stop they reached byte {stop.Offset} of {SegmentHeader.NameOf(stop.Segment)}, so this "
        + "is not an interrupted last write.\n"
        + "The node does not start without entries or votes that it may have acknowledged.\n"
        + $"{Advice} Only if no other server has the data: delete {ControlFile.Name} to start with what is left.");

    public UnusableLogException OnlyControlFile() => Damage(
        new(DamageKind.MissingLog,
            $"all log segments are missing from {location}: {ControlFile.Name} says that there was a log.")
        {
            File = ControlFile.Name,
        },
        "The node does not start without entries or votes that it may have acknowledged.\n" + Advice);

    public UnusableLogException WrongLength(string file, long length, long expected) => Damage(
        new(DamageKind.WrongLength,
            $"log segment {file} in {location} is {length} bytes long; it was created with {expected}.")
        {
            File = file,
            Offset = length,
        },
        "RaftAkka never changes a segment's length, so the file was truncated or copied incompletely.\n"
        + "The node does not start without entries or votes that it may have acknowledged.\n" + Advice);

    public UnusableLogException UnknownVersion(string file, uint version) => new(
        Node,
        $"log segment {file} in {location} has format version {version}; "
        + $"this program supports versions up to {SegmentHeader.Version}.",
        "The node does not start, and has changed nothing. Start the program version that wrote the log, "
        + "or a newer one.");

    public UnusableLogException UnknownKind(string file, long at, RecordHeader header) => new(
        Node,
        $"log segment {file} in {location} contains a record of unknown kind {header.Kind} at byte {at} "
        + $"(entry {header.Id}); its checksum is correct, so another program version wrote it.",
        "The node does not start: without the record its state would differ from the other servers'. "
        + "Start the program version that wrote the log, or a newer one.");

    public UnusableLogException UnknownRecordVersion(string file, long at, byte version) => new(
        Node,
        $"log segment {file} in {location} contains a record of version {version} at byte {at}; its checksum "
        + "is correct, so a newer program version wrote it.",
        "The node does not start, and has changed nothing: the record may have been acknowledged. "
        + "Start the program version that wrote the log, or a newer one.");

    public UnusableLogException FileExists(string file) => new(
        $"{Node}: the log needs a new segment {file} in {location}, but this node did not create the existing file of "
        + "that name: another log was copied or mounted into the directory.\n"
        + "The node stops and does not replace the file. All acknowledged data is on the disk.\n"
        + "Check where the file comes from, move it away, and start the node again.");

    public UnusableLogException NotAFile(string file, DiskException obstacle) => new(
        Node,
        $"log segment {file} is missing from {location}: {obstacle.Message}.",
        "The node does not start without entries or votes that it may have acknowledged.\n"
        + $"{obstacle.Advice} {ManualAdvice}");

    public UnusableLogException ForeignLog(string file, LogIdentity found) => new(
        Node,
        $"{location} contains the log of {Name(found)} (segment {file}), but this node is "
        + $"{Name(identity)}.",
        "The node does not start, and has changed nothing. Correct its server id, group, cluster or data "
        + "directory.", isForeign: true) { Owner = found };

    public UnusableLogException ForeignFile(string file) => new(
        $"{Node}: {location} contains the file '{file}', which does not belong to a log.\n"
        + "The node does not start, and has changed nothing: the directory may belong to another program or to a "
        + "newer version. Move the file away, or give the node its own directory.", isForeign: true);

    public UnusableLogException SetAsideUnfinished() => Damage(
        new(DamageKind.PartlySetAside,
            $"a repair was interrupted after it had moved a part of the data in {location} aside."),
        "The node does not start with the rest. Start it with raft.healing.enabled = on to complete the repair.");

    public UnusableLogException RestoreUnfinished() => new(
        $"{Node}: a restore from a backup into {location} is incomplete.\n"
        + "The node does not start, and has changed nothing: part of the state would be missing. "
        + "Run the same 'raftakka restore' again. It starts over, and reports when it is done.");

    public DiskException DirectoryIsDeleted() => new(
        $"{Node}: the data directory {location} was deleted or emptied while the server ran.\n"
        + "The node stops, because a restart would not find the writes that it acknowledges.\n"
        + "If a majority of the voters still has its data, start this server with raft.healing.replace-empty = on. "
        + "Otherwise run 'raftakka recover' on a server that has its data, or restore a backup.",
        DiskFailure.Broken);

    public DiskException SegmentIsDeleted(string name) => new(
        $"{Node}: {name} in {location} was deleted while the log wrote to it, and healing is off.\n"
        + "The node stops, because a restart would not find the writes that it acknowledges.\n"
        + "If a majority of the voters still has its data, remove this server from the cluster, and add it "
        + "again with an empty directory and a new id. Otherwise run 'raftakka recover' on a server that has "
        + "its data, or restore a backup.",
        DiskFailure.Broken);

    public DiskException NotWritten(DiskException cause) => Broken(cause,
        $"{Node}: the log could not be written: {cause.Message}.\n"
        + "Nothing of this write was acknowledged, and the node does not retry it: after a failed write or sync "
        + "the kernel may have data that the disk does not. The node stops.\n"
        + $"{cause.Advice} Then start the node again: it recovers the data on the disk.");

    public DiskException NotDeleted(DiskException cause) => Broken(cause,
        $"{Node}: an old log segment could not be deleted: {cause.Message}.\n"
        + "A snapshot contains its data, so nothing is lost. The node stops, because a disk that fails to delete "
        + $"is not safe for a log.\n{cause.Advice} Then start the node again: it deletes the remaining files.");

    public DiskException NotOpened(DiskException cause) => new(
        $"{Node}: the log could not be opened: {cause.Message}.\n"
        + $"The node does not start. {cause.Advice} Then start the node again.",
        cause.Failure, cause);

    public DiskException NotRead(DiskException cause) => Broken(cause,
        $"{Node}: the log could not be read: {cause.Message}.\n"
        + $"The node stops. {cause.Advice} Then start the node again.");

    public InvalidOperationException InvalidWrite(string objection) => new(
        $"{Node}: the server sent its log an invalid write: {objection}.\n"
        + "This is a bug in RaftAkka. Nothing of this write was acknowledged, and the node stops.");

    /// <summary>The message for a directory with snapshots but without a log. Offline tools also use it.</summary>
    public static string LogIsGone(string location) =>
        $"{location} has snapshots but no log: term, vote and entries are missing. Restore the log's files, or remove "
        + "the server from the cluster and add it again under a new server id.";

    public UnusableLogException SnapshotsWithoutLog() => Damage(
        new(DamageKind.MissingLog, LogIsGone(location)),
        "The node does not start, and has changed nothing: it has forgotten entries and votes that it may have "
        + "acknowledged.");

    public string OutOfSpace(DiskException cause) =>
        $"{(cause.Failure == DiskFailure.NoSpace ? $"the disk of {location} is full" : "no file can be opened or grown")}: "
        + $"{cause.Message}. Writes wait and are not acknowledged; the node continues automatically when it can write again. "
        + cause.Advice.TrimEnd('.');

    private UnusableLogException Damage(FoundDamage damage, string consequences) =>
        new(Node, damage.Facts, consequences) { Damage = damage };

    // A running node that loses write access has a broken disk. Only before the start is missing access a
    // configuration mistake.
    private static DiskException Broken(DiskException cause, string message) => new(message, DiskFailure.Broken, cause);

    private static string Name(LogIdentity owner) =>
        $"server {owner.Server} of group {owner.Group} in cluster {owner.Cluster}";
}
