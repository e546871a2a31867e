using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Log;

/// <summary>
/// The number of a server's write, in the order of submission. A write is acknowledged by its ticket, not by
/// index and term, because a later queued write may replace the same index.
/// </summary>
internal readonly record struct WriteTicket(long Value)
{
    public static readonly WriteTicket None;

    public WriteTicket Next => new(Value + 1);

    // The generated ToString would print Next, and its Next, in an endless recursion.
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    public static bool operator <=(WriteTicket left, WriteTicket right) => left.Value <= right.Value;

    public static bool operator >=(WriteTicket left, WriteTicket right) => left.Value >= right.Value;
}

/// <summary>
/// The server asks its log to open and recover. Answered with <see cref="LogOpened"/>. Sent once per log.
/// </summary>
/// <param name="Identity">The expected owner of the log.</param>
internal sealed record OpenLog(LogIdentity Identity)
{
    /// <summary>The id for the disk if it has no log yet.</summary>
    public DiskId NewDisk { get; init; }

    /// <summary>Whether to set all existing data aside first, and so start with an empty log.</summary>
    public bool SetsAside { get; init; }

    /// <summary>
    /// Labels the location of the data that is set aside. Each start uses a new label, so that data from an
    /// earlier start is not overwritten.
    /// </summary>
    public DiskId OldDataLabel { get; init; }

    /// <summary>
    /// Selects other server ids that may own the log. For these, the reply is <see cref="LogHasOtherId"/>
    /// instead of a failure.
    /// </summary>
    public Predicate<ServerId>? AcceptsId { get; init; }
}

/// <summary>
/// The log stays closed, because it belongs to this other id, under which the server must run.
/// </summary>
internal sealed record LogHasOtherId(ServerId Id);

/// <summary>
/// Reserves the disk id for the server's next log, which the server needs to request a new identity. The
/// current log need not be open. Answered with <see cref="DiskReserved"/> or <see cref="DiskNotReserved"/>.
/// </summary>
/// <param name="Proposal">An id that no log has ever had.</param>
/// <param name="KeepsEarlier">Whether to prefer an id that an earlier start has reserved.</param>
internal sealed record ReserveDisk(DiskId Proposal, bool KeepsEarlier);

/// <summary>
/// The directory is ready for a new log, and stores the reserved id until that log is open.
/// </summary>
internal sealed record DiskReserved(DiskId Disk);

/// <summary>The directory cannot take a new log at the moment.</summary>
/// <param name="Problem">The facts and what to do, in complete sentences.</param>
internal sealed record DiskNotReserved(string Problem);

/// <summary>The server no longer needs the data that was set aside. Not answered.</summary>
internal sealed class DeleteOldData
{
    public static readonly DeleteOldData Instance = new();
}

/// <summary>The owner of a log. Written to disk at the first start, and verified at every later one.</summary>
internal sealed record LogIdentity(ClusterId Cluster, GroupName Group, ServerId Server)
{
    /// <summary>A placeholder for files that do not record their owner.</summary>
    public static LogIdentity Unknown { get; } = new(new ClusterId("unknown"), new GroupName("unknown"), new ServerId("unknown"));
}

/// <summary>The log's answer to <see cref="OpenLog"/>: its contents on disk.</summary>
/// <param name="HardState">The latest term and vote.</param>
/// <param name="Terms">
/// The first entry of each term after the base, in order.
/// </param>
/// <param name="Last">The last entry; the base if there are no entries after it.</param>
/// <param name="Tail">The newest entries up to <paramref name="Last"/>, as many as fit into the cache.</param>
internal sealed record LogOpened(
    HardState HardState, IReadOnlyList<EntryId> Terms, EntryId Last, LogSlice Tail)
{
    /// <summary>
    /// The log starts after this entry, because a snapshot replaced it and all before it; <see
    /// cref="EntryId.Zero"/> if there is no snapshot.
    /// </summary>
    public EntryId Base { get; init; }

    /// <summary>The configurations in the log, in order.</summary>
    public IReadOnlyList<(LogIndex Index, ReadOnlyMemory<byte> Bytes)> Configurations { get; init; } = [];

    /// <summary>As in <see cref="LogContents.LastLoss"/>.</summary>
    public long LastLoss { get; init; }

    /// <summary>As in <see cref="LogContents.LatestDigest"/>.</summary>
    public LoggedDigest? LatestDigest { get; init; }

    /// <summary>The id of the disk on which the log was created.</summary>
    public DiskId Disk { get; init; }

    /// <summary>
    /// Whether the log was missing and an empty one was created. If so, this disk holds no vote or
    /// acknowledged entry yet.
    /// </summary>
    public bool IsNew { get; init; }

    /// <summary>As in <see cref="ControlState.Doubt"/>.</summary>
    public Term Doubt { get; init; }

    /// <summary>The members that came with the last compaction; null if there are none.</summary>
    public KeptMembers? Members { get; init; }

    /// <summary>Where the data of the server's earlier identities is; null if there is none.</summary>
    public string? OldData { get; init; }
}

/// <summary>Marks the log as no longer doubtful, once the server's earlier writes are durable.</summary>
internal sealed record EndDoubt;

/// <summary>
/// The server asks for a durable write. Answered with <see cref="LogWritten"/>. The first entry's index is at
/// most one after the log's last. An entry replaces the one with the same index and all after that.
/// </summary>
/// <param name="Ticket">This write's number, the successor of the previous one.</param>
/// <param name="HardState">The new term and vote; null if they have not changed.</param>
/// <param name="Entries">The entries to append; may be empty.</param>
internal sealed record WriteLog(WriteTicket Ticket, HardState? HardState, LogSlice Entries);

/// <summary>
/// The server moves the start of its log to after a base, because a durable snapshot has replaced that entry
/// and all before it. Answered with <see cref="LogWritten"/> once the base is durable; obsolete files are
/// deleted later. If the log contains the base with the same index and term, the entries after it remain;
/// otherwise all entries are removed. A base at or before the current one has no effect.
/// </summary>
/// <param name="Ticket">This write's number, the successor of the previous one.</param>
/// <param name="Base">The last entry in the snapshot.</param>
/// <param name="Members">The members to store beside the log, if any.</param>
internal sealed record CompactLog(WriteTicket Ticket, EntryId Base, KeptMembers? Members = null);

/// <summary>
/// All writes up to and including a ticket are durable. One message may acknowledge many writes.
/// </summary>
internal sealed record LogWritten(WriteTicket Through);

/// <summary>
/// Asks for entries. The sender gets a <see cref="LogRead"/>, which reflects every <see cref="WriteLog"/> and
/// <see cref="CompactLog"/> that it sent before, whether durable or not.
/// </summary>
/// <param name="From">The first index.</param>
/// <param name="To">The last index, inclusive.</param>
/// <param name="BytesMax">
/// The log stops reading when the records reach this many bytes, but returns at least one existing entry.
/// </param>
/// <param name="Token">Returned with the answer.</param>
internal sealed record ReadLog(LogIndex From, LogIndex To, int BytesMax, object Token)
{
    /// <summary>
    /// The last entry that a snapshot of the live state can replace. If an entry up to this one is damaged or
    /// unreadable, the log actor does not fail. It asks the server to drop the segment, and replies
    /// afterwards.
    /// </summary>
    public LogIndex Replaceable { get; init; }

    /// <summary>The number of failed attempts at this read.</summary>
    public int Failures { get; init; }
}

/// <summary>
/// The entries from <paramref name="From"/> on; empty if the log ends before this index or starts after it.
/// </summary>
internal sealed record LogRead(LogIndex From, LogSlice Entries, object Token)
    : INoSerializationVerificationNeeded;

/// <summary>
/// The disk is full. Writes wait and are not acknowledged until <see cref="LogHasSpace"/>.
/// </summary>
internal sealed record LogOutOfSpace(string Facts);

/// <summary>The disk has space again, and all waiting writes are durable.</summary>
internal sealed record LogHasSpace;

/// <summary>
/// The log's directory was moved away from its path, or moved back. The log keeps using it.
/// </summary>
/// <param name="Problem">What happened and what to do; null if the directory was moved back.</param>
internal sealed record DirectoryMoved(string? Problem);

/// <summary>
/// Asks the log to end its current segment, once per purge. Answered with <see cref="LogPurging"/>.
/// </summary>
/// <param name="Through">The index of a durable entry, which identifies the purge.</param>
/// <param name="Requester">The client that waits for the server's answer.</param>
/// <param name="IsStateClean">Whether the state and the snapshots are purged already.</param>
internal sealed record PurgeLog(LogIndex Through, IActorRef Requester, bool IsStateClean);

/// <summary>
/// The reply to a purge request. <c>LastOldEntry</c> is the last entry in the segments from before the purge,
/// or null once those segments are deleted.
/// </summary>
internal sealed record LogPurging(PurgeLog Request, LogIndex? LastOldEntry, string? Problem);
