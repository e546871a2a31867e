using System.Globalization;
using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Snapshots;

/// <summary>
/// The snapshot streams to and from other servers: a <see cref="SnapshotSender"/> per follower that needs a
/// snapshot, and a <see cref="SnapshotReceiver"/>. Their failures are disk failures, and stop the node.
/// </summary>
internal sealed class SnapshotStreams(
    ServerId server, SnapshotStore store, IPeers peers, SendingPace pace, Func<StartBackup, Props> backup)
    : UntypedActor
{
    /// <summary>
    /// The maximum number of concurrent backups on one server, each to a different host. Each occupies a thread
    /// and keeps a snapshot on disk.
    /// </summary>
    public const int BackupsMax = 2;

    /// <summary>
    /// The maximum number of chunks that wait for the receiver, two windows of a sender. A leader repeats a chunk
    /// until it is answered, so without a limit a hanging disk would fill the memory.
    /// </summary>
    public const int WaitingChunksMax = 32;

    private readonly Dictionary<ServerId, IActorRef> _senders = [];
    private readonly Dictionary<IActorRef, (IActorRef Sender, string Host)> _backups = [];   // By client.
    private IActorRef _receiver = ActorRefs.Nobody;
    private int _waitingChunks;
    private long _senderCount;

    /// <summary>The props of the actor.</summary>
    /// <param name="server">This server.</param>
    /// <param name="store">The snapshot store, which is used only after the server has had it opened.</param>
    /// <param name="peers">Sends messages to the other servers.</param>
    /// <param name="pace">The parameters for sending snapshots.</param>
    /// <param name="backup">The props of the actor that sends a backup.</param>
    public static Props Props(
        ServerId server, SnapshotStore store, IPeers peers, SendingPace pace,
        Func<StartBackup, Props> backup) =>
        Akka.Actor.Props.Create(() => new SnapshotStreams(server, store, peers, pace, backup));

    // A BackupSender handles all errors that concern only its client, so an exception concerns the node.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Escalate);

    protected override void PreStart() => _receiver = Context.ActorOf(SnapshotReceiver.Props(store), "receiver");

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ReceiveChunk receive: OnReceiveChunk(receive); break;
            case ChunkHandled: _waitingChunks--; break;
            case DiscardReceived: _receiver.Forward(message); break;
            case SnapshotChunkStored stored: OnChunkStored(stored); break;
            case SendSnapshot send: OnSendSnapshot(send); break;
            case StopSending stop: Stop(stop.To); break;
            case StartBackup start: OnStartBackup(start); break;
            case Terminated ended: OnBackupEnded(ended.ActorRef); break;
            default: Unhandled(message); break;
        }
    }

    private void OnReceiveChunk(ReceiveChunk receive)
    {
        if (_waitingChunks >= WaitingChunksMax) return;   // The leader sends it again.

        _waitingChunks++;
        _receiver.Forward(receive);
    }

    private void OnSendSnapshot(SendSnapshot send)
    {
        Stop(send.To);

        // The number makes the name unique while an earlier sender is still stopping.
        var name = string.Create(CultureInfo.InvariantCulture, $"to-{send.To}-{++_senderCount}");
        _senders[send.To] = Context.ActorOf(SnapshotSender.Props(store, peers, send, Sender, pace), name);
    }

    private void OnStartBackup(StartBackup start)
    {
        var client = start.Client;
        if (_backups.TryGetValue(client, out var running))
        {
            running.Sender.Tell(AnnounceAgain.Instance);
            return;
        }

        if (_backups.Count >= BackupsMax)
        {
            Refuse($"{server} is already sending {_backups.Count} backups, which is the maximum");
            return;
        }

        if (start.Host.Length > 0 && _backups.Values.Any(other => other.Host == start.Host))
        {
            Refuse($"{server} is already sending a backup to {start.Host}, and allows one per host");
            return;
        }

        var name = string.Create(CultureInfo.InvariantCulture, $"backup-{++_senderCount}");
        var sender = Context.ActorOf(backup(start), name);
        _backups[client] = (Context.Watch(sender), start.Host);   // The sender is a local child, so watching it is safe.

        void Refuse(string reason) => client.Tell(new ClientRefused(server, reason, IsFinal: false));
    }

    private void OnBackupEnded(IActorRef sender)
    {
        foreach (var (client, ended) in _backups)
            if (ended.Sender.Equals(sender)) _backups.Remove(client);
    }

    private void OnChunkStored(SnapshotChunkStored stored)
    {
        if (_senders.TryGetValue(stored.Header.Sender, out var sender)) sender.Tell(stored);
    }

    private void Stop(ServerId to)
    {
        if (_senders.Remove(to, out var sender)) Context.Stop(sender);
    }
}
