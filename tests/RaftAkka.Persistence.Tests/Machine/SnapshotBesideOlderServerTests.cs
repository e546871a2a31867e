using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using static RaftAkka.Persistence.Tests.Machine.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>An actor has event 1, and saves snapshot 2 after a rejected event. A server runs 0.3.0.</summary>
public sealed class SnapshotBesideOlderServerTests : IDisposable
{
    private readonly DirectJournal _journal = new() { LevelOfMembers = 1 };

    public SnapshotBesideOlderServerTests() => _journal.Apply(WriteOf("a", 0, (1, 1, [])));

    public void Dispose() => _journal.Dispose();

    [Theory, InlineData(1), InlineData(2 * JournalLimits.ChunkBytesMax)]
    public async Task The_snapshot_is_stored(int bytes)
    {
        await RecoverAndSaveAsync(bytes, meanwhile: () => { });

        Assert.Equal(2, await NewestSnapshotAsync());
    }

    [Fact]
    public async Task It_does_not_hide_the_event_of_another_writer()
    {
        await Assert.ThrowsAsync<WriterConflictException>(() => RecoverAndSaveAsync(
            bytes: 1, meanwhile: () => _journal.Apply(WriteOf("a", 1, (2, 1, [])))));

        Assert.Null(await NewestSnapshotAsync());
    }

    private async Task<long?> NewestSnapshotAsync()
    {
        var all = new FindSnapshot(Name("a"), new SnapshotRange(0, long.MaxValue));
        return (await _journal.Client.QueryAsync(all, default)).Header?.SequenceNr;
    }

    private Task RecoverAndSaveAsync(int bytes, Action meanwhile)
    {
        var (actor, saving) = (new Writer(), Task.CompletedTask);
        ActorHistory.Receive(
            new ReplayMessages(1, 1, 1, "a", actor), actor, () => (saving = SaveAsync()) is not null);
        return saving;

        async Task SaveAsync()
        {
            await _journal.Client.ReadAsync(Source.Id, Name("a"), 0, long.MaxValue, default);
            meanwhile();
            var metadata = new SnapshotMetadata("a", 2, DateTime.UnixEpoch);
            await SnapshotCalls.SaveBytesAsync(_journal.Client, metadata, new byte[bytes], default);
        }
    }

    private sealed class Writer : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "writer";

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
