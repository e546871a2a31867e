using Google.Protobuf;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>
/// Encodes and decodes all small messages, with the code generated from the <c>.proto</c> files.
/// </summary>
internal static class ControlMessages
{
    public static byte[] Write(string manifest, object message)
    {
        var proto = ToProto(message);
        var size = proto.CalculateSize();
        return size <= WireLimits.ControlBytesMax ? proto.ToByteArray() : throw TooLong(manifest, size);
    }

    public static object Read(string manifest, ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > WireLimits.ControlBytesMax) throw TooLong(manifest, bytes.Length);
        try
        {
            return FromProto(manifest, bytes);
        }
        catch (InvalidProtocolBufferException malformed)
        {
            throw new WireFormatException(manifest, $"its bytes are not a valid protobuf message ({malformed.Message})");
        }
    }

    private static IMessage ToProto(object message) => message switch
    {
        AskTerm m => ClientRequests.ToProto(m),
        TermReply m => ClientReplies.ToProto(m),
        RequestVote m => PeerMessages.ToProto(m),
        VoteReply m => PeerMessages.ToProto(m),
        RequestPreVote m => PeerMessages.ToProto(m),
        PreVoteReply m => PeerMessages.ToProto(m),
        AppendRejected m => PeerMessages.ToProto(m),
        SnapshotChunkStored m => PeerMessages.ToProto(m),
        AskReadIndex m => PeerMessages.ToProto(m),
        ReadIndexReply m => PeerMessages.ToProto(m),
        ReadIndexRefused m => PeerMessages.ToProto(m),
        DiskRefused m => PeerMessages.ToProto(m),
        RemovalNotice m => PeerMessages.ToProto(m),
        TimeoutNow m => PeerMessages.ToProto(m),
        AskConfiguration m => PeerMessages.ToProto(m),
        ConfigurationReply m => PeerMessages.ToProto(m),
        TransferLeadership m => MemberMessages.ToProto(m),
        LeadershipTransferred m => MemberMessages.ToProto(m),
        LeadershipNotTransferred m => MemberMessages.ToProto(m),
        ConnectClient m => ClientRequests.ToProto(m),
        RequestDenied m => ClientRequests.ToProto(m),
        KeepAlive m => ClientRequests.ToProto(m),
        DisconnectClient m => ClientRequests.ToProto(m),
        RegisterSession m => ClientRequests.ToProto(m),
        AskStatus m => ClientRequests.ToProto(m),
        ClientConnected m => ClientReplies.ToProto(m),
        ClientRefused m => ClientReplies.ToProto(m),
        KeepAliveReply m => ClientReplies.ToProto(m),
        SessionRegistered m => ClientReplies.ToProto(m),
        BatchRefused m => ClientReplies.ToProto(m),
        ServerStatus m => ClientReplies.ToProto(m),
        TakeSnapshot m => ClientRequests.ToProto(m),
        SnapshotTaken m => ClientReplies.ToProto(m),
        OpenBackup m => BackupMessages.ToProto(m),
        BackupOpened m => BackupMessages.ToProto(m),
        ContinueBackup m => BackupMessages.ToProto(m),
        BackupChunk m => BackupMessages.ToProto(m),
        ChangeMembership m => MemberMessages.ToProto(m),
        MembersChanged m => MemberMessages.ToProto(m),
        MembersNotChanged m => MemberMessages.ToProto(m),
        AskMembers m => MemberMessages.ToProto(m),
        MembersReport m => MemberMessages.ToProto(m),
        VerifyReplicas m => ReplicaMessages.ToProto(m),
        ReplicasVerified m => ReplicaMessages.ToProto(m),
        AskDigest m => ReplicaMessages.ToProto(m),
        DigestReply m => ReplicaMessages.ToProto(m),
        DigestVerdict m => ReplicaMessages.ToProto(m),
        AskToJoin m => JoinMessages.ToProto(m),
        JoinAnswer m => JoinMessages.ToProto(m),
        OrderFullBackup m => BackupMessages.ToProto(m),
        FullBackupProgress m => BackupMessages.ToProto(m),
        InitCluster m => JoinMessages.ToProto(m),
        InitAnswer m => JoinMessages.ToProto(m),
        _ => throw new InvalidOperationException($"{message.GetType()} has a manifest but no format"),
    };

    private static object FromProto(string manifest, ReadOnlyMemory<byte> bytes)
    {
        return manifest switch
        {
            Manifests.AskTerm => Decode(Proto.AskTerm.Parser, ClientRequests.FromProto),
            Manifests.TermReply => Decode(Proto.TermReply.Parser, ClientReplies.FromProto),
            Manifests.RequestVote => Decode(Proto.RequestVote.Parser, PeerMessages.FromProto),
            Manifests.VoteReply => Decode(Proto.VoteReply.Parser, PeerMessages.FromProto),
            Manifests.RequestPreVote => Decode(Proto.RequestPreVote.Parser, PeerMessages.FromProto),
            Manifests.PreVoteReply => Decode(Proto.PreVoteReply.Parser, PeerMessages.FromProto),
            Manifests.AppendRejected => Decode(Proto.AppendRejected.Parser, PeerMessages.FromProto),
            Manifests.DiskRefused => Decode(Proto.DiskRefused.Parser, PeerMessages.FromProto),
            Manifests.RemovalNotice => Decode(Proto.RemovalNotice.Parser, PeerMessages.FromProto),
            Manifests.SnapshotChunkStored => Decode(Proto.SnapshotChunkStored.Parser, PeerMessages.FromProto),
            Manifests.AskReadIndex => Decode(Proto.AskReadIndex.Parser, PeerMessages.FromProto),
            Manifests.ReadIndexReply => Decode(Proto.ReadIndexReply.Parser, PeerMessages.FromProto),
            Manifests.ReadIndexRefused => Decode(Proto.ReadIndexRefused.Parser, PeerMessages.FromProto),
            Manifests.ConnectClient => Decode(Proto.ConnectClient.Parser, ClientRequests.FromProto),
            Manifests.RequestDenied => Decode(Proto.RequestDenied.Parser, ClientRequests.FromProto),
            Manifests.KeepAlive => Decode(Proto.KeepAlive.Parser, ClientRequests.FromProto),
            Manifests.DisconnectClient => Decode(Proto.DisconnectClient.Parser, ClientRequests.FromProto),
            Manifests.RegisterSession => Decode(Proto.RegisterSession.Parser, ClientRequests.FromProto),
            Manifests.AskStatus => Decode(Proto.AskStatus.Parser, ClientRequests.FromProto),
            Manifests.ClientConnected => Decode(Proto.ClientConnected.Parser, ClientReplies.FromProto),
            Manifests.ClientRefused => Decode(Proto.ClientRefused.Parser, ClientReplies.FromProto),
            Manifests.KeepAliveReply => Decode(Proto.KeepAliveReply.Parser, ClientReplies.FromProto),
            Manifests.SessionRegistered => Decode(Proto.SessionRegistered.Parser, ClientReplies.FromProto),
            Manifests.BatchRefused => Decode(Proto.BatchRefused.Parser, ClientReplies.FromProto),
            Manifests.ServerStatus => Decode(Proto.ServerStatus.Parser, ClientReplies.FromProto),
            Manifests.TakeSnapshot => Decode(Proto.TakeSnapshot.Parser, ClientRequests.FromProto),
            Manifests.SnapshotTaken => Decode(Proto.SnapshotTaken.Parser, ClientReplies.FromProto),
            Manifests.OpenBackup => Decode(Proto.OpenBackup.Parser, BackupMessages.FromProto),
            Manifests.BackupOpened => Decode(Proto.BackupOpened.Parser, BackupMessages.FromProto),
            Manifests.ContinueBackup => Decode(Proto.ContinueBackup.Parser, BackupMessages.FromProto),
            Manifests.BackupChunk => Decode(Proto.BackupChunk.Parser, BackupMessages.FromProto),
            Manifests.ChangeMembership => Decode(Proto.ChangeMembership.Parser, MemberMessages.FromProto),
            Manifests.MembersChanged => Decode(Proto.MembersChanged.Parser, MemberMessages.FromProto),
            Manifests.MembersNotChanged => Decode(Proto.MembersNotChanged.Parser, MemberMessages.FromProto),
            Manifests.AskMembers => Decode(Proto.AskMembers.Parser, MemberMessages.FromProto),
            Manifests.MembersReport => Decode(Proto.MembersReport.Parser, MemberMessages.FromProto),
            Manifests.TimeoutNow => Decode(Proto.TimeoutNow.Parser, PeerMessages.FromProto),
            Manifests.AskConfiguration => Decode(Proto.AskConfiguration.Parser, PeerMessages.FromProto),
            Manifests.ConfigurationReply => Decode(Proto.ConfigurationReply.Parser, PeerMessages.FromProto),
            Manifests.TransferLeadership => Decode(Proto.TransferLeadership.Parser, MemberMessages.FromProto),
            Manifests.LeadershipTransferred => Decode(Proto.LeadershipTransferred.Parser, MemberMessages.FromProto),
            Manifests.LeadershipNotTransferred => Decode(Proto.LeadershipNotTransferred.Parser, MemberMessages.FromProto),
            Manifests.VerifyReplicas => Decode(Proto.VerifyReplicas.Parser, ReplicaMessages.FromProto),
            Manifests.ReplicasVerified => Decode(Proto.ReplicasVerified.Parser, ReplicaMessages.FromProto),
            Manifests.AskDigest => Decode(Proto.AskDigest.Parser, ReplicaMessages.FromProto),
            Manifests.DigestReply => Decode(Proto.DigestReply.Parser, ReplicaMessages.FromProto),
            Manifests.DigestVerdict => Decode(Proto.DigestVerdict.Parser, ReplicaMessages.FromProto),
            Manifests.AskToJoin => Decode(Proto.AskToJoin.Parser, JoinMessages.FromProto),
            Manifests.JoinAnswer => Decode(Proto.JoinAnswer.Parser, JoinMessages.FromProto),
            Manifests.OrderFullBackup => Decode(Proto.OrderFullBackup.Parser, BackupMessages.FromProto),
            Manifests.FullBackupProgress => Decode(Proto.FullBackupProgress.Parser, BackupMessages.FromProto),
            Manifests.InitCluster => Decode(Proto.InitCluster.Parser, JoinMessages.FromProto),
            Manifests.InitAnswer => Decode(Proto.InitAnswer.Parser, JoinMessages.FromProto),
            _ => throw new InvalidOperationException($"manifest '{manifest}' has no format"),
        };

        // Discards fields from later releases, which would only cost memory.
        T Decode<TProto, T>(MessageParser<TProto> parser, Func<string, TProto, T> convert) where TProto : IMessage<TProto> =>
            convert(manifest, parser.WithDiscardUnknownFields(true).ParseFrom(bytes.Span));
    }

    private static WireFormatException TooLong(string manifest, int size) =>
        new(manifest, $"it has {size} bytes, and such a message takes {WireLimits.ControlBytesMax} at most");
}
