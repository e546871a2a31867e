using Akka.Actor;
using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Snapshots;

namespace RaftAkka.Tests.Digests;

/// <summary>A machine is promised that it never has two snapshots at once.</summary>
public sealed class DigestCaptureTests : TimerlessTestKit
{
    private static readonly AskDigest Ask = new(new(new("c"), new("g"), new("n1"), new(1)), 1, new(1));

    private readonly TaskCompletionSource _mayWrite = new();
    private readonly IActorRef _host;

    public DigestCaptureTests()
        : base("raft.snapshot-dispatcher.type = PinnedDispatcher")
    {
        var snapshots = MachineSnapshots.None with { Writer = TestActor };
        _host = Sys.ActorOf(MachineActor.Props(() => new SlowSnapshots(_mayWrite.Task), snapshots));
        ApplyEntry(1);
    }

    [Fact]
    public void Entries_are_applied_during_a_digest_and_a_snapshot_waits_for_it()
    {
        _host.Tell(new CaptureDigest(Ask), TestActor);
        _host.Tell(CaptureSnapshot.Instance, TestActor);
        ApplyEntry(2);

        _mayWrite.SetResult();

        Assert.True(ExpectMsg<DigestComputed>().Digest.HasHash);
        ExpectMsg<WriteSnapshot>();
    }

    [Fact]
    public void There_is_no_digest_during_a_snapshot()
    {
        _host.Tell(CaptureSnapshot.Instance, TestActor);
        ExpectMsg<WriteSnapshot>();

        _host.Tell(new CaptureDigest(Ask), TestActor);

        Assert.Equal(Digest.NotNow("it is writing a snapshot"), ExpectMsg<DigestComputed>().Digest);
    }

    [Fact]
    public void The_check_of_a_replay_waits_for_an_earlier_digest_and_hashes_no_other_format()
    {
        _host.Tell(new CaptureDigest(Ask), TestActor);
        _host.Tell(new CaptureDigest(Ask with { Round = 0 }) { RequiredFormat = "logged" }, TestActor);

        _mayWrite.SetResult();

        Assert.Equal(Ask, ExpectMsg<DigestComputed>().Ask);
        var check = ExpectMsg<DigestComputed>().Digest;
        Assert.Contains("another format", check.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void An_exception_only_fails_the_digest()
    {
        _mayWrite.SetException(new NotSupportedException("no snapshots"));

        _host.Tell(new CaptureDigest(Ask), TestActor);

        Assert.Contains("no snapshots", ExpectMsg<DigestComputed>().Digest.Problem, StringComparison.Ordinal);
        ApplyEntry(2);
    }

    private void ApplyEntry(long index)
    {
        var entry = LogEntry.Create(new EntryId(new(1), new(index)), EntryKind.NoOp, []);
        _host.Tell(new ApplyEntries(LogSlice.Of(entry), []), TestActor);
        ExpectMsg<Applied>();
    }

    private sealed class SlowSnapshots(Task mayWrite) : IStateMachine, ISnapshotSource
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => this;

        public void Restore(Stream snapshot) => throw new NotSupportedException();

        public void WriteTo(Stream destination) => mayWrite.GetAwaiter().GetResult();

        public void Dispose()
        {
        }
    }
}
