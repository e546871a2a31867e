using Akka.TestKit;
using RaftAkka.Machine;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Machine;

public sealed class BacklogReporterTests : StillTestKit
{
    private static readonly StorageBacklog Compacting = new(150, "tables wait") { IsUnsettled = true };

    private readonly Copy _copy = new();
    private readonly TestProbe _host;
    private readonly TestProbe _server;
    private readonly BacklogReporter _reporter;

    public BacklogReporterTests()
    {
        var storage = new StateStorage(() => null);
        storage.Replace(_copy);
        (_host, _server) = (CreateTestProbe(), CreateTestProbe());
        _reporter = new(new StateOnDisk(machine: null!, null, storage, _ => { }), Sys.Scheduler, _host.Ref);
    }

    [Fact]
    public void Writes_that_change_nothing_cause_no_message_and_no_timer()
    {
        _reporter.OnApplied(_server.Ref);
        Pass(Seconds(60));

        AssertNothingFor(_server);
        AssertNothingFor(_host);
    }

    [Fact]
    public void A_backlog_is_measured_without_writes_until_it_has_settled()
    {
        _copy.Backlog = Compacting;
        _reporter.OnApplied(_server.Ref);
        Assert.Equal(new(Compacting, WantsSnapshot: false), _server.ExpectMsg<BacklogMeasured>());

        Pass(Seconds(1));
        Assert.IsType<BacklogReporter.Due>(_host.ReceiveOne(TimeSpan.Zero));
        (_copy.Backlog, _copy.WantsCheckpoint) = (StorageBacklog.None, true);
        _reporter.Measure();
        Pass(Seconds(60));

        Assert.Equal(new(_copy.Backlog, WantsSnapshot: true), _server.ExpectMsg<BacklogMeasured>());
        AssertNothingFor(_host);
    }

    private sealed class Copy : SimulatedState, IWorkingCopy, IBacklogged
    {
        public StorageBacklog Backlog { get; set; } = StorageBacklog.None;

        public bool WantsCheckpoint { get; set; }

        public StorageBacklog MeasureBacklog() => Backlog;

        public IStateView OpenView() => throw new NotSupportedException();

        public void Flush() => throw new NotSupportedException();

        public IReadOnlyList<CheckpointFile> Checkpoint(LogIndex index) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
