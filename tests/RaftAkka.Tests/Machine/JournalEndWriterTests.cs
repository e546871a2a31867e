using Akka.TestKit;
using RaftAkka.Machine;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Machine;

public sealed class JournalEndWriterTests : StillTestKit
{
    private readonly MemoryDisk _disk = new();
    private readonly HeldExecutor _executor = new();
    private readonly JournalEndFile _file;
    private readonly TestProbe _host;

    public JournalEndWriterTests() => (_file, _host) = (new JournalEndFile(() => _disk), CreateTestProbe());

    private long? Stored => OffsetMarker.Find(_disk)?.Offset;

    [Fact]
    public void A_machine_with_its_own_thread_writes_each_end_at_once()
    {
        Apply(Writer(sharesThreads: false), offset: 1);

        Assert.Equal(1, Stored);
    }

    [Fact]
    public void On_the_thread_of_a_socket_the_executor_writes_the_last_of_several_ends()
    {
        var writer = Writer(sharesThreads: true);
        Apply(writer, offset: 1);
        Apply(writer, offset: 2);
        Pass(Seconds(1));
        Assert.IsType<JournalEndWriter.Due>(_host.ReceiveOne(TimeSpan.Zero));
        AssertNothingFor(_host);

        writer.OnDue();
        Assert.Null(Stored);
        _executor.RunNext();

        Assert.Equal(2, Stored);
    }

    [Fact]
    public void A_checkpoint_and_a_stop_do_not_wait_for_the_timer()
    {
        var writer = Writer(sharesThreads: true);

        Apply(writer, offset: 1);
        _file.Sync();
        Assert.Equal(1, Stored);

        Apply(writer, offset: 2);
        writer.Stop();
        Assert.Equal(2, Stored);
    }

    protected override void AfterAll()
    {
        _file.Dispose();
        _disk.Dispose();
        base.AfterAll();
    }

    private JournalEndWriter Writer(bool sharesThreads) =>
        new(_file, new MachineGate(_host.Ref, _executor, sharesThreads), Sys.Scheduler, _host.Ref);

    private void Apply(JournalEndWriter writer, long offset)
    {
        _file.Note(new OffsetMarker(offset, new LogIndex(offset)));
        writer.OnStateChanged();
    }
}
