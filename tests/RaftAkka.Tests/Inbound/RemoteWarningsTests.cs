using System.Net;
using Akka.Event;
using RaftAkka.Inbound;

namespace RaftAkka.Tests.Inbound;

public sealed class RemoteWarningsTests : TimerlessTestKit
{
    private readonly RemoteWarnings _warnings;
    private TimeSpan _now = TimeSpan.FromHours(1);

    public RemoteWarningsTests() : base("akka { loglevel = WARNING, stdout-loglevel = OFF, loggers = [] }")
    {
        _warnings = new RemoteWarnings(Sys.Log, () => _now);
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));
    }

    [Fact]
    public void Warnings_of_one_host_are_rate_limited_and_counted()
    {
        WarnOfEach(Enumerable.Repeat((1, "It sent garbage."), 1_000));
        Assert.Equal("It sent garbage.", Line());
        ExpectNoMsg(TimeSpan.Zero);

        _now += RemoteWarnings.Interval;
        _warnings.Warn(Host(1), "It sent garbage.");

        Assert.Equal("It sent garbage. 999 similar warnings were suppressed in the last 10 s.", Line());
    }

    [Fact]
    public void Warnings_of_many_hosts_are_limited()
    {
        WarnOfEach(Enumerable.Range(0, 1_000).Select(n => (n, $"{n}")));

        Assert.All(Enumerable.Range(0, RemoteWarnings.LinesMax), n => Assert.Equal($"{n}", Line()));
        ExpectNoMsg(TimeSpan.Zero);
        _now += RemoteWarnings.Interval;
        _warnings.Warn(Host(0), "0");
        Assert.Contains("980 similar warnings", Line(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CN=a\r\nerror forged", @"CN=a\r\nerror forged")]
    [InlineData("CN=\e[2J\u009b", @"CN=\u001b[2J\u009b")]
    [InlineData("CN=\u0085\u2028\u2029", @"CN=\u0085\u2028\u2029")]
    [InlineData("CN=\u202e\u2066\u061c", @"CN=\u202e\u2066\u061c")]
    [InlineData("CN=Müller 東京", "CN=Müller 東京")]
    public void The_text_of_a_stranger_stays_one_line_without_controls(string text, string logged)
    {
        _warnings.Warn(Host(1), text);

        Assert.Equal(logged, Line());
    }

    [Fact]
    public void A_long_name_loses_its_middle_and_the_reason_after_it_remains()
    {
        _warnings.Warn(Host(1), $"Its certificate ({new string('x', 60_000)}) is not trusted.");

        Assert.Matches(@"^Its certificate \(x{1,1000}…x{1,500}\) is not trusted\.$", Line());
    }

    private string Line() => ExpectMsg<Warning>().Message.ToString()!;

    private static IPAddress Host(int n) => new([10, 0, (byte)(n >> 8), (byte)n]);

    private void WarnOfEach(IEnumerable<(int Host, string What)> warnings)
    {
        foreach (var (host, what) in warnings) _warnings.Warn(Host(host), what);
    }
}
