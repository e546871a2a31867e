using System.Security.Cryptography;
using System.Threading.Channels;
using Akka.Actor;
using Google.Protobuf;
using Grpc.Core;
using RaftAkka.Access;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Telemetry;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// <c>Maintenance.Snapshot</c>: passes on a backup of the endpoint's own server, with a
/// <see cref="BackupTrailer"/>. The server sends only a few chunks ahead of the caller.
/// </summary>
internal static class SnapshotService
{
    private const int WindowBytes = 20 * BackupChunk.ChunkBytesMax;

    // The server gives up a backup if it hears nothing for 30 s, also while it writes the snapshot.
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(1);

    public static async Task SendAsync(
        CallStream<SnapshotRequest, SnapshotResponse> stream, EndpointCall call, CancellationToken stop)
    {
        call.Require(Roles.Admin);
        using var need = call.Caller.Lasting?.Need(rights => rights.Has(Roles.Admin));
        call.Reserve(WindowBytes);
        var answers = Channel.CreateUnbounded<(object Message, IActorRef Sender)>();
        var inbox = call.Backend.System.ActorOf(Props.Create(() => new Relay(answers.Writer)));
        IActorRef sender = ActorRefs.Nobody;
        try
        {
            (var opened, sender) = await OpenAsync(inbox, answers.Reader, call, stop);
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            var trailer = BackupTrailer.After(opened.Bytes);
            sender.Tell(new ContinueBackup(0), inbox);
            for (var sent = 0L; sent < opened.Bytes;)
            {
                var (answer, _) = await answers.Reader.ReadAsync(stop).AsTask().WaitAsync(call.Timeout, stop);
                if (answer is ClientRefused refused) throw Failed(refused.Reason);
                if (answer is not BackupChunk chunk || chunk.Offset != sent) continue;

                sent += chunk.Chunk.Length;
                sender.Tell(new ContinueBackup(sent), inbox);
                await WriteAsync(chunk.Chunk, opened.Bytes - sent + trailer.Length);
            }

            await WriteAsync(trailer, 0);
            await WriteAsync(hash.GetCurrentHash(), 0);

            Task WriteAsync(ReadOnlyMemory<byte> bytes, long remaining)
            {
                hash.AppendData(bytes.Span);
                var blob = UnsafeByteOperations.UnsafeWrap(bytes);
                return stream.WriteAsync(new() { Blob = blob, RemainingBytes = (ulong)remaining });
            }
        }
        finally
        {
            sender.Tell(new DisconnectClient(), inbox);
            inbox.Tell(PoisonPill.Instance);
        }
    }

    private static RpcException Failed(string reason) =>
        EtcdErrors.Of(StatusCode.FailedPrecondition, $"raftakka: {reason.TrimEnd('.')}.");

    // etcd's runbook for a lost majority saves a survivor's state. It must have all that its endpoint has
    // reported, and a server that has restarted since has not applied its log.
    private static async Task<bool> IsSurvivorAsync(Backend backend, CancellationToken stop)
    {
        if (!backend.Member.Leaderless.IsCancellationRequested || !backend.Opened.IsCompletedSuccessfully)
            return false;

        var own = new KeyValueClient(backend.Member).WithReads(ReadConsistency.Stale);
        return (await own.StatusAsync(null, stop)).Revision >= backend.Member.Revision;
    }

    private static async Task<(BackupOpened, IActorRef)> OpenAsync(
        IActorRef inbox, ChannelReader<(object, IActorRef)> answers, EndpointCall call,
        CancellationToken stop)
    {
        var (system, server) = (call.Backend.System, call.Backend.Server);
        var sessions = system.ActorSelection($"/user/{server.Group}/{RaftNode.SessionsName}");
        var mayLag = await IsSurvivorAsync(call.Backend, stop);
        var open = new OpenBackup(server.Cluster, server.Group) { MayLag = mayLag };
        if (mayLag)
            call.Backend.Log.Warning(
                LogId.BackupStarted, "etcd endpoint: without a leader, a snapshot may lack recent writes.");
        using var reminder =
            new Timer(_ => sessions.Tell(open, inbox), null, TimeSpan.Zero, ReminderInterval);
        for (var began = TimeProvider.System.GetTimestamp(); ;)
        {
            var (answer, sender) = await answers.ReadAsync(stop);
            if (answer is BackupOpened opened) return (opened, sender);
            if (answer is ClientRefused refused && !refused.IsWorking && (refused.IsFinal
                || TimeProvider.System.GetElapsedTime(began) >= call.Backend.Options.Timeout))
                throw Failed(refused.Reason);
        }
    }

    private sealed class Relay(ChannelWriter<(object, IActorRef)> answers) : UntypedActor
    {
        protected override void OnReceive(object message) => answers.TryWrite((message, Sender));
    }
}
