using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Log;

/// <summary>The log's actor on the test's thread. A full disk keeps writes in its queue.</summary>
public sealed class QueuedWritesTests : StillTestKit
{
    private static readonly int EntryBytes = LogRig.Entry(1, 1).Record.Length;

    private readonly MemoryDisk _disk = new();
    private readonly TestProbe _server;
    private readonly LogModel _model = new();
    private readonly List<Exception> _failures = [];
    private readonly IActorRef _log;
    private WriteTicket _ticket;
    private int _term = 1;

    public QueuedWritesTests()
    {
        _server = CreateTestProbe();
        var props = DurableLog.Props(() => _disk, new LogSettings { SegmentBytes = 4096 });
        _log = StartSupervised(props.WithDispatcher(CallingThreadDispatcher.Id), _failures.Add);
        _log.Tell(new OpenLog(LogRig.Ann), _server);
        Answer<LogOpened>();
    }

    [Fact]
    public void Reads_see_each_truncation_and_base_before_and_after_it_is_written()
    {
        var random = new Random(1);
        for (var round = 0; round < 40; round++)
        {
            _disk.FaultAt = (_, _) => DiskFault.FailForSpace;
            _log.Tell(new WriteLog(_ticket = _ticket.Next, LogRig.State(++_term), LogSlice.Empty), _server);
            Answer<LogOutOfSpace>();
            Times(random.Next(1, 5), () =>
            {
                ChangeSomething(random);
                AssertReads();
            });

            _disk.FaultAt = (_, _) => DiskFault.None;
            Pass(Seconds(1));

            Assert.Equal(_ticket, Answer<LogWritten>().Through);
            Answer<LogHasSpace>();
            AssertReads();
        }
    }

    [Theory]
    [InlineData(1, 2, "ticket 1 came after 1")]
    [InlineData(2, 3, "cannot follow index 1")]
    public void A_repeated_ticket_or_a_gap_fails_the_log(int ticket, int index, string fact)
    {
        Write(from: 1, count: 1);
        Answer<LogWritten>();

        _log.Tell(new WriteLog(new WriteTicket(ticket), null, Entries(index, 1)), _server);

        Assert.Contains(fact, Assert.Single(_failures).Message, StringComparison.Ordinal);
        AssertNothingFor(_server);
    }

    [Fact]
    public void After_a_failed_write_the_log_touches_the_disk_no_more()
    {
        var failing = _disk.Operations + 1;
        _disk.FaultAt = (number, _) => number == failing ? DiskFault.Fail : DiskFault.None;

        Write(from: 1, count: 1);

        Assert.IsType<DiskException>(Assert.Single(_failures));
        Assert.Equal(failing, _disk.Operations);
        AssertNothingFor(_server);
    }

    [Fact]
    public void An_orderly_stop_records_the_end_of_the_log()
    {
        var empty = _disk.Bytes("00000001.seg");
        Write(from: 1, count: 1);

        _log.Tell(PoisonPill.Instance);

        _disk.Put("00000001.seg", empty);
        Assert.Throws<UnusableLogException>(() => SegmentedLog.Open(_disk, LogRig.Ann, new LogSettings()));
    }

    [Fact]
    public void A_base_frees_the_space_for_an_earlier_write()
    {
        Write(from: 1, count: 120);
        _disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Allocate && _disk.List().Contains("00000001.seg")
                ? DiskFault.FailForSpace
                : DiskFault.None;
        Write(from: 121, count: 80);
        Answer<LogWritten>();
        Answer<LogOutOfSpace>();

        Compact(Id(120, 1));
        Pass(Seconds(1));

        Assert.Equal(_ticket, Answer<LogWritten>().Through);
        Assert.Empty(_disk.DeletedInBackground);
    }

    private T Answer<T>() => Assert.IsType<T>(_server.ReceiveOne(TimeSpan.Zero));

    private void ChangeSomething(Random random)
    {
        var (@base, last) = ((int)_model.Base.Index.Value, (int)_model.Last.Index.Value);
        var index = random.Next(@base, last + 1);
        _term++;
        switch (random.Next(7))
        {
            case < 2: Write(last + 1, random.Next(1, 4)); break;
            case < 4: Write(index + 1, random.Next(1, 4)); break;
            case < 6: Compact(new EntryId(_model.TermAt(index), At(index))); break;
            default: Compact(Id(index + 1, _term)); break;
        }
    }

    private void Write(int from, int count)
    {
        var entries = Enumerable.Range(from, count).Select(index => LogRig.Entry(index, _term));
        var write = new WriteLog(_ticket = _ticket.Next, null, LogSlice.Of([.. entries]));
        _model.Submit(write);
        _log.Tell(write, _server);
    }

    private void Compact(EntryId @base)
    {
        var compact = new CompactLog(_ticket = _ticket.Next, @base);
        _model.Submit(compact);
        _log.Tell(compact, _server);
    }

    private void AssertReads()
    {
        for (var from = _model.Base.Index; from <= _model.Last.Index.Next; from = from.Next)
        {
            AssertRead(from, count: 1, bytesMax: 9 * EntryBytes);
            AssertRead(from, count: 3, bytesMax: 9 * EntryBytes);
            AssertRead(from, count: 9, bytesMax: 2 * EntryBytes);
            AssertRead(from, count: 9, bytesMax: (3 * EntryBytes) - 1);
            AssertRead(from, count: 9, bytesMax: 0);
        }
    }

    private void AssertRead(LogIndex from, int count, int bytesMax)
    {
        var expected = _model.Entries.SkipWhile(entry => entry.Index != from)
            .Take(Math.Clamp(bytesMax / EntryBytes, 1, count)).Select(entry => entry.Id);

        _log.Tell(new ReadLog(from, from + (count - 1), bytesMax, "token"), _server);

        Assert.Equal(string.Join(' ', expected), string.Join(' ', Answer<LogRead>().Entries.Ids()));
    }
}
