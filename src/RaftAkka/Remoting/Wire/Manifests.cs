using System.Collections.Frozen;
using Messages = RaftAkka.Protocol.Messages;

namespace RaftAkka.Wire;

/// <summary>
/// The manifest of each message on the wire: letters for the message, and a number for the version of its
/// format. Manifests are never reused: a removed message's manifest moves to <see cref="Reserved"/>.
/// </summary>
internal static class Manifests
{
    public const string RequestVote = "rv1";
    public const string VoteReply = "vr1";
    public const string RequestPreVote = "rp1";
    public const string PreVoteReply = "pr1";
    public const string AppendEntries = "ae1";
    public const string AppendAccepted = "aa1";
    public const string AppendRejected = "ar1";
    public const string InstallSnapshot = "is1";
    public const string SnapshotChunkStored = "cs1";
    public const string AskReadIndex = "ai1";
    public const string ReadIndexReply = "ri1";
    public const string ReadIndexRefused = "rn1";
    public const string DiskRefused = "dr1";
    public const string RemovalNotice = "no1";
    public const string TimeoutNow = "tn1";
    public const string AskConfiguration = "ac1";
    public const string ConfigurationReply = "cf1";
    public const string AskDigest = "ad1";
    public const string DigestReply = "dg1";
    public const string DigestVerdict = "dv1";
    public const string AskToJoin = "aj1";
    public const string JoinAnswer = "ja1";

    public const string ConnectClient = "cc1";
    public const string ClientConnected = "cd1";
    public const string ClientRefused = "cr1";
    public const string RequestDenied = "rd1";
    public const string KeepAlive = "ka1";
    public const string KeepAliveReply = "kr1";
    public const string DisconnectClient = "dc1";
    public const string RegisterSession = "rs1";
    public const string SessionRegistered = "sr1";
    public const string SendCommands = "sc1";
    public const string SendQueries = "sq1";
    public const string AskTerm = "at1";
    public const string TermReply = "tr1";
    public const string BatchResults = "br1";
    public const string BatchRefused = "bf1";
    public const string AskStatus = "as1";
    public const string ServerStatus = "ss1";
    public const string TakeSnapshot = "ts1";
    public const string SnapshotTaken = "st1";
    public const string OpenBackup = "ob1";
    public const string BackupOpened = "bo1";
    public const string ContinueBackup = "cb1";
    public const string BackupChunk = "bp1";
    public const string ChangeMembership = "cm1";
    public const string MembersChanged = "mc1";
    public const string MembersNotChanged = "mn1";
    public const string AskMembers = "am1";
    public const string MembersReport = "mr1";
    public const string TransferLeadership = "ho1";
    public const string LeadershipTransferred = "hd1";
    public const string LeadershipNotTransferred = "hn1";
    public const string VerifyReplicas = "vf1";
    public const string ReplicasVerified = "vd1";
    public const string InitCluster = "ic1";
    public const string InitAnswer = "ia1";
    public const string OrderFullBackup = "of1";
    public const string FullBackupProgress = "fp1";

    /// <summary>The manifests of removed messages, with the last release that had them.</summary>
    public static readonly IReadOnlyList<string> Reserved = [];

    private static readonly FrozenDictionary<Type, string> ByType = new Dictionary<Type, string>
    {
        [typeof(Messages.Peers.RequestVote)] = RequestVote,
        [typeof(Messages.Peers.VoteReply)] = VoteReply,
        [typeof(Messages.Peers.RequestPreVote)] = RequestPreVote,
        [typeof(Messages.Peers.PreVoteReply)] = PreVoteReply,
        [typeof(Messages.Peers.AppendEntries)] = AppendEntries,
        [typeof(Messages.Peers.AppendAccepted)] = AppendAccepted,
        [typeof(Messages.Peers.AppendRejected)] = AppendRejected,
        [typeof(Messages.Peers.InstallSnapshot)] = InstallSnapshot,
        [typeof(Messages.Peers.SnapshotChunkStored)] = SnapshotChunkStored,
        [typeof(Messages.Peers.AskReadIndex)] = AskReadIndex,
        [typeof(Messages.Peers.ReadIndexReply)] = ReadIndexReply,
        [typeof(Messages.Peers.ReadIndexRefused)] = ReadIndexRefused,
        [typeof(Messages.Peers.DiskRefused)] = DiskRefused,
        [typeof(Messages.Peers.RemovalNotice)] = RemovalNotice,
        [typeof(Messages.Peers.TimeoutNow)] = TimeoutNow,
        [typeof(Messages.Peers.AskConfiguration)] = AskConfiguration,
        [typeof(Messages.Peers.ConfigurationReply)] = ConfigurationReply,
        [typeof(Messages.Peers.AskDigest)] = AskDigest,
        [typeof(Messages.Peers.DigestReply)] = DigestReply,
        [typeof(Messages.Peers.DigestVerdict)] = DigestVerdict,
        [typeof(Messages.Peers.AskToJoin)] = AskToJoin,
        [typeof(Messages.Peers.JoinAnswer)] = JoinAnswer,
        [typeof(Messages.Clients.ConnectClient)] = ConnectClient,
        [typeof(Messages.Clients.ClientConnected)] = ClientConnected,
        [typeof(Messages.Clients.ClientRefused)] = ClientRefused,
        [typeof(Messages.Clients.RequestDenied)] = RequestDenied,
        [typeof(Messages.Clients.KeepAlive)] = KeepAlive,
        [typeof(Messages.Clients.KeepAliveReply)] = KeepAliveReply,
        [typeof(Messages.Clients.DisconnectClient)] = DisconnectClient,
        [typeof(Messages.Clients.RegisterSession)] = RegisterSession,
        [typeof(Messages.Clients.SessionRegistered)] = SessionRegistered,
        [typeof(Messages.Clients.SendCommands)] = SendCommands,
        [typeof(Messages.Clients.SendQueries)] = SendQueries,
        [typeof(Messages.Clients.AskTerm)] = AskTerm,
        [typeof(Messages.Clients.TermReply)] = TermReply,
        [typeof(Messages.Clients.BatchResults)] = BatchResults,
        [typeof(Messages.Clients.BatchRefused)] = BatchRefused,
        [typeof(Messages.Clients.AskStatus)] = AskStatus,
        [typeof(Messages.Clients.ServerStatus)] = ServerStatus,
        [typeof(Messages.Clients.TakeSnapshot)] = TakeSnapshot,
        [typeof(Messages.Clients.SnapshotTaken)] = SnapshotTaken,
        [typeof(Messages.Clients.OpenBackup)] = OpenBackup,
        [typeof(Messages.Clients.BackupOpened)] = BackupOpened,
        [typeof(Messages.Clients.ContinueBackup)] = ContinueBackup,
        [typeof(Messages.Clients.BackupChunk)] = BackupChunk,
        [typeof(Messages.Clients.ChangeMembership)] = ChangeMembership,
        [typeof(Messages.Clients.MembersChanged)] = MembersChanged,
        [typeof(Messages.Clients.MembersNotChanged)] = MembersNotChanged,
        [typeof(Messages.Clients.AskMembers)] = AskMembers,
        [typeof(Messages.Clients.MembersReport)] = MembersReport,
        [typeof(Messages.Clients.TransferLeadership)] = TransferLeadership,
        [typeof(Messages.Clients.LeadershipTransferred)] = LeadershipTransferred,
        [typeof(Messages.Clients.LeadershipNotTransferred)] = LeadershipNotTransferred,
        [typeof(Messages.Clients.VerifyReplicas)] = VerifyReplicas,
        [typeof(Messages.Clients.ReplicasVerified)] = ReplicasVerified,
        [typeof(Messages.Clients.InitCluster)] = InitCluster,
        [typeof(Messages.Clients.InitAnswer)] = InitAnswer,
        [typeof(Messages.Clients.OrderFullBackup)] = OrderFullBackup,
        [typeof(Messages.Clients.FullBackupProgress)] = FullBackupProgress,
    }.ToFrozenDictionary();

    private static readonly FrozenSet<string> Known = ByType.Values.ToFrozenSet();

    /// <summary>The manifest of each message type.</summary>
    public static IReadOnlyDictionary<Type, string> Types => ByType;

    /// <summary>All manifests that this release supports.</summary>
    public static IReadOnlyCollection<string> All => Known;

    /// <summary>The manifest of a message; null if it is not one of Raft's.</summary>
    public static string? Of(object message) => OfType(message.GetType());

    /// <summary>The manifest of a message type; null if it is not one of Raft's.</summary>
    public static string? OfType(Type type) => ByType.GetValueOrDefault(type);

    /// <summary>Whether this release supports a manifest.</summary>
    public static bool IsKnown(string? manifest) => manifest is not null && Known.Contains(manifest);
}
