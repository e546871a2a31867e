namespace RaftAkka.Telemetry;

/// <summary>
/// The event ids of log lines. Operators' alerts depend on the numbers and names, so they never change.
/// Do not reuse the retired ids 706, 730, 819, 830 to 836, 890, 1200 to 1206, 1302 and 1305.
/// LogIdTests generates docs/reference/log-events.md from the members and their comments.
/// </summary>
internal enum LogId
{
    Starting = 100, // The server starts: its version, cluster, address and data directory.
    Recovered = 101, // The server has read its log.
    Stopped = 102, // The server has stopped.
    Failed = 103, // The server stops after a failure.
    SettingsMissing = 104, // The application's actor system lacks settings that Raft needs.
    SettingDoubtful = 105, // A setting works, but is probably a mistake.
    TimerFailed = 106, // The action of a timer met an unexpected error.
    StopStepFailed = 107, // A step of the stop has failed, and the stop continues.

    Campaigning = 200, // The server starts an election.
    Elected = 201, // The server has become the leader.
    LeaderFound = 202, // Another server leads.
    LeaderLost = 203, // The server no longer knows a leader.
    SteppingDown = 204, // The leader has no majority, or its disk hangs.
    TransferStarted = 205, // The leader transfers leadership.
    TransferFailed = 206, // A leadership transfer timed out.
    TermImpossible = 207, // The term on disk is forged or damaged.
    FollowerLags = 210, // A follower answers, but is stuck, or has been catching up for 5 s.
    FollowerCaughtUp = 211, // That follower has caught up.
    VoterSilent = 212, // A voter has been silent for 10 s. The line has the command that removes it.
    PeerTooOld = 213, // A peer runs a release before 0.8.0. The line has the way out.

    AwaitingBootstrap = 300, // A new cluster waits for servers.
    BootstrapRefused = 301, // Another server has different members, or a different backup.
    MembersChanging = 302, // The leader starts a membership change.
    MembersChanged = 303, // A configuration is committed.
    MembersLearned = 304, // A peer has sent a newer configuration than the log has.
    Removed = 305, // The server was removed from the cluster.
    RemovalWithdrawn = 306, // The notice of a removal was wrong.
    AddressesDiffer = 307, // The settings and the cluster disagree about an address.
    SecondCluster = 308, // A recovered cluster and its old majority have met.
    AwaitingCluster = 310, // The server waits to join or rejoin a cluster, and says what for.
    Rejoining = 311, // The cluster has admitted the server under a new identity. Its old data is set aside.
    Rejoined = 312, // The server is a full member, and deletes the data that it had set aside.
    ReplacingMember = 313, // The leader replaces a member that has lost its log, or a silent one by a spare.
    LogDamaged = 314, // The log is damaged, so the server asks the cluster for a new identity.

    PeerLost = 400, // A peer does not answer.
    PeerBack = 401, // The peer answers again.
    PeerRefused = 402, // The server refuses a peer or its message, or a peer refuses the server.
    WarningsSuppressed = 403, // Further warnings about peers are suppressed.
    TrafficRefused = 404, // A port refused a connection or a message.
    TransportFailed = 405, // The transport could not accept or serve a connection.

    DiskFull = 500, // The log cannot be written.
    DiskHasSpace = 501, // The log can be written again, or the disk takes new events again.
    DiskSlow = 502, // Syncs are slow, or a write hangs.
    DiskFast = 503, // The disk is fast again.
    DiskRefused = 504, // A server's disk was replaced, or has lost acknowledged entries.
    FileNotOpened = 505, // A file cannot be opened, or a thread cannot start; the server retries.
    FileNotDeleted = 506, // A file cannot be deleted.
    TornWriteRemoved = 507, // The server removed an incomplete record from the end of its log.
    DirectoryProblem = 508, // The server found a problem in its data directory, and continues.
    DiskFilling = 509, // The disk of a journal's server is nearly full, so new events are refused.
    StorageBehind = 510, // Flushes or compaction of the state on disk have been behind for 2 s.
    StorageCaughtUp = 511, // That backlog has ended.
    WritesSlowed = 512, // The leader has slowed writes for 2 s. The line names the server with the backlog.
    WritesAtFullSpeed = 513, // The leader no longer slows writes.
    ApplyingPaused = 514, // A follower's backlog is so large that it applies no entries.

    ControlFileDamaged = 520, // The server replaced the damaged control file of its log.
    LogInDoubt = 521, // The log may lack acknowledged entries, so an election may need all voters.
    LogDoubtEnded = 522, // The log is up to date again.
    ElectionWaits = 523, // Doubtful logs delay an election. The line names the missing voters.
    ScrubFinding = 530, // The scrub has found a damaged, missing or unreadable file.
    ScrubPassed = 531, // The scrub has read all files. At most one line per hour.
    SegmentDropped = 532, // The segment that the scrub had reported is deleted.
    FilesMissing = 533, // A file that the next start needs is missing.

    SnapshotWritten = 600, // The server has written a snapshot.
    SnapshotFailed = 601, // A snapshot could not be captured, written or released.
    SnapshotSending = 602, // The leader sends a snapshot.
    SnapshotNotSent = 603, // A snapshot could not be sent.
    SnapshotReceiving = 604, // The server receives a snapshot.
    SnapshotNotReceived = 605, // A received snapshot is invalid, or does not fit on the disk.
    SnapshotInstalled = 606, // The server resumes from the leader's snapshot.
    SnapshotUnusable = 607, // The newest snapshot is damaged, and the server replaces it.
    BackupStarted = 608, // The server sends a backup.
    BackupFailed = 609, // A backup ended early.
    BackupHistoryBegun = 610, // The leader begins a new history in the backup target, with a full backup.
    FullBackupVerified = 611, // The leader has read a full backup back from the target.
    BackupsFailing = 612, // The backup target fails, or belongs to another cluster. The server retries.
    BackupsWorking = 613, // That failure has ended.
    BackupsUnfinished = 614, // The server stops before the backup target has all that it acknowledged.
    BackupsLost = 615, // Objects are missing in the backup target, so some times are no longer restorable.
    BackupsOff = 616, // An application's cluster has no backup target.
    OlderBackupUnusable = 617, // An older full backup or its log is damaged, or could not be read.
    RestoredAtStart = 620, // All servers were empty, and this one has restored the backups.

    Busy = 700, // The server refuses requests as busy.
    MachineSuspended = 701, // The state machine does not know a committed command.
    QueryFailed = 702, // A query threw an exception.
    TypeChanged = 703, // A server or client has read a typed value that a change of its type may have changed.
    KindsDiffer = 704, // A state machine is of another kind than that of a peer, the cluster or the snapshot.
    SubtypesShareName = 705, // Two subtypes among the typed values have one stored name.
    StoreFilling = 710, // The store has reached 80% of its limit, or of this server's memory for it.
    StateDiverged = 720, // A server's state differs from the states of the others.
    StateRepaired = 721, // An outvoted server restores the leader's snapshot.
    StateNotCompared = 722, // The state machine could not provide its state for a digest.
    StateLost = 723, // The server's state is damaged or missing, and its log is intact.
    RepairStarted = 724, // The leader sends a snapshot to a server whose state is lost or outvoted.
    StateNotSaved = 725, // The server stops without a snapshot of the application's state machine.
    ReplayRefused = 726, // A replay has changed acknowledged results, so the server does not serve.
    ReplayUnchecked = 727, // A replay's state cannot be compared, or differs as a setting permits.

    ClientConnected = 800, // The client has found the leader.
    ClientSearching = 801, // The client searches for a leader.
    ClientRefused = 802, // A server refuses the client permanently.
    SessionLost = 803, // The client's session has expired, or another program used it.
    ClientFailed = 804, // The client met an unexpected error.
    ClientStopping = 805, // The client stops with open calls.
    PurgeIncomplete = 814, // The automatic purge names what still has erased data, and will retry.
    Purged = 815, // The automatic purge has removed all erased data.
    WriteOfErasedState = 820, // An entity that has erased itself began a write before its restart.

    PeerEvicted = 840, // The link between two instances has stayed broken, and one of them is evicted.
    JoinDelayed = 841, // An instance stays out of the Akka cluster until a member answers it.
    RecoveriesWait = 845, // Persistent actors wait for the journal's first answer to this process.
    RecoveriesResumed = 846, // The wait for the journal's first answer has ended.
    OwnJoin = 847, // The application has joined an Akka cluster by itself.
    LeaseConflict = 848, // An instance with other roles holds a singleton's or a coordinator's lease.
    ImportAdvice = 849, // An import names what the application has to keep or check.

    EtcdListening = 850, // The etcd endpoint listens.
    EtcdWaiting = 851, // Calls of the etcd endpoint wait for the cluster's first answer.
    EtcdCallFailed = 852, // A call of the etcd endpoint met an unexpected error.

    AggregateHandlerFailed = 860, // A handler of an aggregate has thrown, or its decision cannot be stored.
    AggregateHandlerHangs = 861, // A handler of an aggregate has passed its time limit.
    AggregateMessageFailed = 862, // An aggregate cannot handle a message or a reminder, which comes again.
    AggregateNotLoaded = 863, // An aggregate cannot read or apply its stored events.
    AggregatesOverloaded = 864, // Too many requests to aggregates wait, so further ones are refused.
    AggregateSnapshotProblem = 865, // An aggregate cannot save or read a snapshot, or must use an old one.
    AggregatesMismatched = 866, // An instance has another number of shards, or still has the entity's region.
    AggregateReadFailed = 867, // A load of an aggregate, or a read of its keys or messages, has failed.
    ShardWithoutHome = 869, // A shard of an aggregate gets no home, although all members are reachable.
    NamesCollide = 870, // An aggregate or a projection does not run, because Akka has an actor with its name.
    AggregateCallBeforeStart = 875, // A call waits for the start of the aggregates, as before app.Run.
    ValueNearLimit = 878, // A command, an answer or a decision has passed half of its size limit.

    TlsReloaded = 900, // New connections use new TLS files.
    TlsFilesUnusable = 901, // The TLS files are unusable, or others will probably refuse them.
    CertificateExpiry = 902, // The certificate or a CA expires soon, or has expired.
    RevocationListStale = 903, // A revocation list is out of date.

    GroupsNotFounded = 1000, // An instance does not bootstrap the application's groups, and says why.
    GroupsNotServing = 1001, // The application's groups do not serve yet.
    FormationWaits = 1002, // An instance cannot join the Akka cluster or check its members, and retries.
    AddressNotAnnounced = 1003, // An instance cannot announce its address for discovery, and retries.
    DowningMember = 1004, // An instance downs another.
    DowningItself = 1005, // An instance downs itself, and needs a restart.
    ShardCountsDiffer = 1006, // Two instances have different numbers of shards for one region.
    PagePortUnused = 1009, // The web server does not listen on the port of the live page.
    LeaseLost = 1010, // An Akka lease is lost.
    LeaseCallbackFailed = 1011, // The callback for a lost lease has thrown.
    LeaseTestFailed = 1012, // The self-test of the leases has failed, so singletons and shards wait.
    LeaseNotReleased = 1013, // The release of a lease has failed.

    JournalNotStarted = 1100, // The journal's plugin did not start.
    QuerySkipsEvent = 1102, // A query skips an unreadable event.

    RemindersWait = 1300, // An instance cannot claim due reminders, and retries.
    RemindersNotSent = 1301, // Due reminders could not be sent to their recipient.
    ReminderMayRepeat = 1303, // The journal did not answer, so a reminder may come again.
    ExtractorDoubtful = 1304, // A shard region's extractor may route reminders wrongly.

    EventHandlerFailed = 1400, // The handler of a projection or a view has failed for an event.
    EventHandlerSlow = 1401, // The handler of a projection or a view has run for a long time.
    EventHandlerHangs = 1402, // Such a handler has not ended after its token was canceled.
    EventHandlerNotDisposed = 1403, // Canceling or disposing such a handler has failed.
    EventClassMissing = 1404, // A projection or a view passes over events whose class this process lacks.
    ProjectionCannotRun = 1410, // A projection cannot run, and waits.
    ProjectionRestarts = 1411, // A projection's worker starts again from its stored offset.
    OffsetNotStored = 1414, // A projection's worker waits to store its offset.
    ProjectionWaits = 1415, // A projection waits at an event whose class another release has listed.
    ViewCannotRun = 1420, // A view cannot run, and waits.
    ViewRebuilt = 1421, // A view cannot continue its file, and builds another.
    ViewBatchSplit = 1422, // A view handles a batch one event at a time.
    ViewRowsOrphaned = 1423, // A view had rows whose parent row was missing.
    ViewNotCleaned = 1424, // A view cannot remove its old data, and retries.
    ViewKeepsEvents = 1425, // The journal keeps deleted events for another release of a view.

    ReleaseRefused = 1500, // A release would hide stored data or change its meaning, so it does not run.
    ReleaseNotCompared = 1501, // A release runs without the catalog's comparison, or has failed a late one.
}
