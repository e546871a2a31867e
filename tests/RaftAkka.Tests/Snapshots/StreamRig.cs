using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Snapshots;

/// <summary>Snapshot streams over stores on disks in memory; the server is a probe, and a list takes what goes to peers.</summary>
public abstract class StreamRig : StillTestKit
{
    internal const int ChunkBytes = 100;
    internal static readonly ServerId Ann = new("ann");
    internal static readonly ServerId Bea = new("bea");

    private static readonly LogIdentity Identity = new(new ClusterId("story"), new GroupName("raft"), new ServerId("sam"));

    private readonly List<InstallSnapshot> _sent = [];

    protected StreamRig() => Sam = CreateTestProbe();

    /// <summary>The server whose snapshots these are.</summary>
    protected TestProbe Sam { get; }

    internal static SnapshotStore OpenStore(MemoryDisk disk)
    {
        var store = new SnapshotStore(() => disk);
        store.Open(Identity);
        return store;
    }

    /// <summary>What a server would start from if its process ended now.</summary>
    internal static StoredSnapshot? NewestOn(MemoryDisk disk) =>
        new SnapshotStore(() => disk.AfterKill()).Open(Identity);

    internal static StoredSnapshot Write(SnapshotStore store, int index, int term, int bytes = 1000)
    {
        using var file = store.Begin(new SnapshotHead(Id(index, term), ReadOnlyMemory<byte>.Empty));
        file.Begin(SnapshotSection.Sessions).Write([7]);
        var state = new byte[bytes];
        new Random(index).NextBytes(state);
        file.Begin(SnapshotSection.Machine).Write(state);
        return file.Commit();
    }

    internal static byte[] BytesOf(SnapshotStore store, StoredSnapshot snapshot)
    {
        using var file = store.Read(snapshot);
        var bytes = new byte[snapshot.Bytes];
        file.ReadExactly(0, bytes);
        return bytes;
    }

    internal static MessageHeader Header(int term, ServerId? from = null) =>
        new(new ClusterId("story"), new GroupName("raft"), from ?? Ann, new Term(term));

    internal IActorRef StartStreams(SnapshotStore store) => Start(SnapshotStreams.Props(
        Ann, store, new Post(this), new SendingPace(Milliseconds(500), ChunkBytes),
        start => BackupSender.Props(Ann, store, start, ChunkBytes)));

    /// <summary>The chunks that were sent since the last call.</summary>
    internal IReadOnlyList<InstallSnapshot> Sent()
    {
        var sent = _sent.ToArray();
        _sent.Clear();
        return sent;
    }

    private sealed class Post(StreamRig rig) : IPeers
    {
        public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
        {
            Assert.Equal((Bea, rig.Sam.Ref), (peer, sender));
            rig._sent.Add(Assert.IsType<InstallSnapshot>(message));
        }

        public void SetAddress(ServerId peer, string address)
        {
        }

        public void Forget(ServerId peer)
        {
        }

        public bool IsAt(string address, IActorRef sender) => true;

        public void Answer(IActorRef sender, IPeerMessage message, IActorRef self)
        {
        }
    }
}
