namespace RaftAkka.Telemetry;

/// <summary>
/// The event ids of log lines, which docs/logs.md explains. Operators' alerts depend on the numbers and names, so they never change.
/// </summary>
internal enum LogId
{
    Starting = 100,
    Recovered = 101,
    Stopped = 102,
    Failed = 103,
    SettingsMissing = 104,
    SettingDoubtful = 105,

    Campaigning = 200,
    Elected = 201,
    LeaderFound = 202,
    LeaderLost = 203,
    SteppingDown = 204,
    TransferStarted = 205,
    TransferFailed = 206,
    TermImpossible = 207,
    FollowerLags = 210,
    FollowerCaughtUp = 211,

    AwaitingBootstrap = 300,
    BootstrapRefused = 301,
    MembersChanging = 302,
    MembersChanged = 303,
    MembersLearned = 304,
    Removed = 305,
    RemovalWithdrawn = 306,
    AddressesDiffer = 307,

    PeerLost = 400,
    PeerBack = 401,
    PeerRefused = 402,
    WarningsSuppressed = 403,
    TrafficRefused = 404,
    TransportFailed = 405,

    DiskFull = 500,
    DiskHasSpace = 501,
    DiskSlow = 502,
    DiskFast = 503,
    DiskRefused = 504,
    FileNotOpened = 505,
    FileNotDeleted = 506,
    TornWriteRemoved = 507,
    DirectoryProblem = 508,
    DiskFilling = 509,

    ControlFileDamaged = 520,
    LogInDoubt = 521,
    LogDoubtEnded = 522,
    ElectionWaits = 523,

    SnapshotWritten = 600,
    SnapshotFailed = 601,
    SnapshotSending = 602,
    SnapshotNotSent = 603,
    SnapshotReceiving = 604,
    SnapshotNotReceived = 605,
    SnapshotInstalled = 606,
    SnapshotUnusable = 607,
    BackupStarted = 608,
    BackupFailed = 609,

    Busy = 700,
    MachineSuspended = 701,
    QueryFailed = 702,
    StoreFilling = 710,
    StateDiverged = 720,
    StateRepaired = 721,
    StateNotCompared = 722,

    ClientConnected = 800,
    ClientSearching = 801,
    ClientRefused = 802,
    SessionLost = 803,
    ClientFailed = 804,
    ClientStopping = 805,

    EtcdListening = 850,
    EtcdWaiting = 851,
    EtcdCallFailed = 852,

    TlsReloaded = 900,
    TlsFilesUnusable = 901,
    CertificateExpiry = 902,
    RevocationListStale = 903,
}
