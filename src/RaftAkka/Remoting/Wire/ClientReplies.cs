using Google.Protobuf;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Wire;

/// <summary>Converts the small messages from servers to clients.</summary>
internal static class ClientReplies
{
    public static IMessage ToProto(ClientConnected message) => new Proto.ClientConnected
    {
        Server = message.Server.Value,
        View = Views.ToProto(message.View),
        BatchBytesMax = message.BatchBytesMax,
        BatchesInFlightMax = message.BatchesInFlightMax,
        ReportsProgress = message.ReportsProgress,
        SplitsAnswers = message.SplitsAnswers,
        SupportsWitnesses = message.SupportsWitnesses,

        // Omit a name that is too long, because a truncated name would not match the client's.
        CommandType = message.CommandType is { Length: <= WireLimits.TextLengthMax } name ? name : "",
        InProgress = { message.InProgress },
    };

    public static ClientConnected FromProto(string manifest, Proto.ClientConnected proto) => new(
        Fields.Server(manifest, "the server", proto.Server),
        Views.FromProto(manifest, proto.View),
        Fields.Count(manifest, "the largest batch", proto.BatchBytesMax),
        Fields.Count(manifest, "the number of batches", proto.BatchesInFlightMax))
    {
        ReportsProgress = proto.ReportsProgress,
        SplitsAnswers = proto.SplitsAnswers,
        SupportsWitnesses = proto.SupportsWitnesses,
        CommandType = proto.CommandType.Length == 0 ? null
            : Fields.Text(manifest, "the type of commands", proto.CommandType),
        InProgress = proto.InProgress.Count == 0 ? [] : proto.InProgress,
    };

    public static IMessage ToProto(ClientRefused message) => new Proto.ClientRefused
    {
        Server = message.Server.Value, Reason = Fields.CutText(message.Reason), IsFinal = message.IsFinal,
        IsNotPermitted = message.IsNotPermitted, IsWorking = message.IsWorking,
        Cluster = message.Cluster?.Value ?? "",
    };

    public static ClientRefused FromProto(string manifest, Proto.ClientRefused proto) => new(
        Fields.Server(manifest, "the server", proto.Server),
        Fields.Text(manifest, "the reason", proto.Reason), proto.IsFinal)
    {
        IsNotPermitted = proto.IsNotPermitted, IsWorking = proto.IsWorking,
        Cluster = proto.Cluster.Length == 0 ? null : Fields.Cluster(manifest, "the cluster", proto.Cluster),
    };

    public static IMessage ToProto(KeepAliveReply message) => new Proto.KeepAliveReply
    {
        View = Views.ToProto(message.View), InProgress = { message.InProgress }, Obstacle = Fields.CutText(message.Obstacle),
    };

    public static KeepAliveReply FromProto(string manifest, Proto.KeepAliveReply proto) => new(Views.FromProto(manifest, proto.View))
    {
        InProgress = proto.InProgress.Count == 0 ? [] : proto.InProgress, Obstacle = Fields.Text(manifest, "the obstacle", proto.Obstacle),
    };

    public static IMessage ToProto(TermReply message) => new Proto.TermReply
    {
        Batch = message.Batch, Server = message.Server.Value, Term = message.Term.Value,
        Disk = message.Disk.Value,
    };

    public static TermReply FromProto(string manifest, Proto.TermReply proto) => new(
        Fields.Number(manifest, "the batch", proto.Batch),
        Fields.Server(manifest, "the server", proto.Server),
        Fields.Term(manifest, "the term", proto.Term),
        Fields.Disk(manifest, proto.Disk));

    public static IMessage ToProto(SessionRegistered message) => new Proto.SessionRegistered
    {
        Batch = message.Batch, Session = message.Session.Value,
    };

    public static SessionRegistered FromProto(string manifest, Proto.SessionRegistered proto) => new(
        Fields.Number(manifest, "the batch", proto.Batch), Fields.Index(manifest, "the session", proto.Session));

    // A client that does not know a reason would retry until its timeout. So newer reasons are sent as
    // Malformed, which fails the request at once, with the exact reason in LaterReason.
    public static IMessage ToProto(BatchRefused message)
    {
        var isLater = message.Reason is RefusalReason.NotPermitted or RefusalReason.DiskReserved;
        return new Proto.BatchRefused
        {
            Batch = message.Batch,
            Reason = (Proto.RefusalReason)(isLater ? RefusalReason.Malformed : message.Reason),
            View = Views.ToProto(message.View),
            Facts = Fields.CutText(message.Facts),
            LaterReason = isLater ? (Proto.RefusalReason)message.Reason : default,
            Causes = { message.Causes.Take(WireLimits.CausesMax).Select(cause => cause.Value) },
        };
    }

    public static BatchRefused FromProto(string manifest, Proto.BatchRefused proto) => new(
        Fields.Number(manifest, "the batch", proto.Batch),
        Fields.Reason(proto.LaterReason) is var later and not RefusalReason.Unknown ? later : Fields.Reason(proto.Reason),
        Views.FromProto(manifest, proto.View),
        Fields.Text(manifest, "the facts", proto.Facts))
    {
        Causes = Fields.Causes(manifest, proto.Causes),
    };

    public static IMessage ToProto(SnapshotTaken message)
    {
        var proto = new Proto.SnapshotTaken
        {
            Server = message.Server.Value, Index = message.Index.Value, Problem = Fields.CutText(message.Problem),
        };
        if (message.IsPurged is { } isPurged) proto.IsPurged = isPurged;
        return proto;
    }

    public static SnapshotTaken FromProto(string manifest, Proto.SnapshotTaken proto) => new(
        Fields.Server(manifest, "the server", proto.Server),
        Fields.Index(manifest, "the snapshot's index", proto.Index),
        Fields.Text(manifest, "the problem", proto.Problem))
    {
        IsPurged = proto.HasIsPurged ? proto.IsPurged : null,
    };

    public static IMessage ToProto(ServerStatus message)
    {
        var proto = RequiredOf(message);
        if (message.FailuresTolerated is { } failures) proto.FailuresTolerated = failures;
        if (message.Level is var (level, isAdopted, obstacle))
            proto.Level = new() { Level = level, IsAdopted = isAdopted, Obstacle = Fields.CutText(obstacle) };
        return proto;
    }

    private static Proto.ServerStatus RequiredOf(ServerStatus message) => new()
    {
        Server = message.Server.Value,
        Role = (Proto.ServerRole)message.Role,
        View = Views.ToProto(message.View),
        LastIndex = message.LastIndex.Value,
        CommitIndex = message.CommitIndex.Value,
        AppliedIndex = message.AppliedIndex.Value,
        SnapshotIndex = message.SnapshotIndex.Value,
        FirstIndex = message.FirstIndex.Value,
        Disk = (Proto.DiskState)message.Disk,
        Replica = (int)message.Replica,
        ComparedIndex = message.ComparedIndex.Value,
        Problems = { message.Problems.Take(WireLimits.ProblemsMax).Select(Fields.CutText) },
        Version = message.Version,
        Clients = message.Clients,
        EndpointUrl = message.EndpointUrl,
        Release = (uint)message.Release,
        SharedRelease = (uint)message.SharedRelease,
        CommitDuration = int.CreateSaturating(message.CommitDuration.TotalMicroseconds),
        Progress = { message.Progress.Select(MemberMessages.ToProto) },
        Healing = (uint)message.Healing,
        IsSpare = message.IsSpare,
        IsContradicted = message.IsContradicted,
        IsSuspended = message.IsSuspended,
        LastRestorable = message.LastRestorable?.ToUnixTimeMilliseconds() ?? 0,
        BackupPosition = message.BackupPosition,
        LastFullBackup = message.LastFullBackup?.ToUnixTimeMilliseconds() ?? 0,
        Clock = message.Clock?.ToUnixTimeMilliseconds() ?? 0,
        TakesBackupOrders = message.TakesBackupOrders,
        Address = message.Address,
        Groups = { message.Groups.Take(WireLimits.GroupsMax).Select(group => group.Value) },
        Unheard = { message.Unheard.Select(server => server.Value) },
    };

    public static ServerStatus FromProto(string manifest, Proto.ServerStatus proto) => new(
        Fields.Server(manifest, "the server", proto.Server),
        Fields.Role(proto.Role),
        Views.FromProto(manifest, proto.View),
        Fields.Index(manifest, "the last index", proto.LastIndex),
        Fields.Index(manifest, "the commit index", proto.CommitIndex),
        Fields.Index(manifest, "the applied index", proto.AppliedIndex))
    {
        SnapshotIndex = Fields.Index(manifest, "the snapshot's index", proto.SnapshotIndex),
        FirstIndex = Fields.Index(manifest, "the first index", proto.FirstIndex),
        Disk = Fields.Disk(proto.Disk),
        Replica = ReplicaMessages.State(proto.Replica),
        ComparedIndex = Fields.Index(manifest, "the compared index", proto.ComparedIndex),
        Problems = Fields.Texts(manifest, "a problem", "problems", proto.Problems, WireLimits.ProblemsMax),
        Version = Fields.Text(manifest, "the version", proto.Version),
        Clients = Fields.Count(manifest, "the number of clients", proto.Clients),
        EndpointUrl = Fields.Text(manifest, "the URL of the endpoint", proto.EndpointUrl),
        Release = (ReleaseLevel)byte.CreateSaturating(proto.Release),
        SharedRelease = (ReleaseLevel)byte.CreateSaturating(proto.SharedRelease),
        CommitDuration = TimeSpan.FromMicroseconds(Fields.Count(manifest, "the commit duration", proto.CommitDuration)),
        Progress = MemberMessages.Progress(manifest, proto.Progress),
        Healing = proto.Healing <= (uint)HealingStep.Blocked ? (HealingStep)proto.Healing : HealingStep.Unknown,
        FailuresTolerated = proto.HasFailuresTolerated
            ? Fields.Count(manifest, "the number of tolerated failures", proto.FailuresTolerated)
            : null,
        IsSpare = proto.IsSpare,
        IsContradicted = proto.IsContradicted,
        IsSuspended = proto.IsSuspended,
        Level = proto.Level is { } level
            ? new(byte.CreateSaturating(level.Level), level.IsAdopted,
                Fields.Text(manifest, "the obstacle", level.Obstacle))
            : null,
        LastRestorable = Fields.Time(manifest, "the last restorable moment", proto.LastRestorable),
        BackupPosition = Fields.Text(manifest, "the position of the backups", proto.BackupPosition),
        LastFullBackup = Fields.Time(manifest, "the last full backup", proto.LastFullBackup),
        Clock = Fields.Time(manifest, "the clock", proto.Clock),
        TakesBackupOrders = proto.TakesBackupOrders,
        Address = Fields.Text(manifest, "the address", proto.Address),
        Groups = [.. Fields.Texts(manifest, "a group", "groups", proto.Groups, WireLimits.GroupsMax)
            .Select(group => Fields.Group(manifest, "a group", group))],
        Unheard = [.. Fields.Texts(manifest, "a server", "servers", proto.Unheard, 2 * Configuration.MembersMax)
            .Select(server => Fields.Server(manifest, "an unheard server", server))],
    };
}
