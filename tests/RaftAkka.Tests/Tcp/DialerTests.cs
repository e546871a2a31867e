using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Inbound;
using RaftAkka.Tcp;
using RaftAkka.Tool.Up;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Tcp;

/// <summary>Names with several addresses, with those of the other family, and with none.</summary>
[Needs(Need.Sockets)]
public sealed class DialerTests : IDisposable
{
    private static readonly IPAddress First = IPAddress.Parse("127.0.0.2");
    private static readonly IPAddress Second = IPAddress.Loopback;

    // The port must be free at both addresses. An ephemeral one may be in use at the first, by another test.
    private readonly TcpListener _second = new(Second, FreePorts.Find(1)[0]);
    private readonly Socket _first = NewSocket();   // It refuses connections until it listens.
    private readonly DialFailures _failures = new();
    private readonly Address _remote;

    public DialerTests()
    {
        _second.Start();
        _remote = new Address("tcp", "raftakka", "raft.test", ((IPEndPoint)_second.LocalEndpoint).Port);
    }

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    [SkippableFact]
    public async Task The_next_address_is_used_if_the_first_one_is_down()
    {
        BindFirst();

        Assert.Equal(Second, await DialAsync(DialerOf([First, Second])));
    }

    [SkippableFact]
    public async Task An_address_that_accepts_but_does_not_answer_is_last_in_the_next_dial()
    {
        BindFirst();
        _first.Listen();
        var dialer = DialerOf([First, Second]);

        Assert.Equal(First, await DialAsync(dialer));
        dialer.OnAnswer(_remote);
        Assert.Equal(First, await DialAsync(dialer));
        Assert.Equal(Second, await DialAsync(dialer));
    }

    [Fact]
    public async Task The_other_family_is_used_if_the_preferred_one_has_no_address() =>
        Assert.Equal(Second, await DialAsync(DialerOf([Second], "dns-use-ipv6 = true")));

    [Fact]
    public async Task An_attempt_that_hangs_is_overtaken_after_its_head_start_and_canceled()
    {
        var (hanging, headStart) = (new TaskCompletionSource<Socket>(), new TaskCompletionSource());
        using var winner = NewSocket();
        var race = ConnectionRace.RunAsync(
            [hanging.Task, Task.FromResult(winner)],
            (attempt, stop) =>
            {
                stop.Register(() => hanging.TrySetCanceled(stop));
                return attempt;
            },
            () => headStart.Task, CancellationToken.None);
        Assert.False(race.IsCompleted);

        headStart.SetResult();

        Assert.Same(winner, await race);
        Assert.True(hanging.Task.IsCanceled);
    }

    [SkippableTheory]
    [InlineData(false, "the name 'raft.test' does not resolve")]
    [InlineData(true, "refused")]
    public async Task The_cause_of_a_failure_is_kept_until_the_server_answers(bool resolves, string cause)
    {
        BindFirst();
        var dialer = DialerOf(resolves ? [First] : [], "dns-use-ipv6 = true");
        string[] addresses = [$"raft.test:{_remote.Port}"];

        dialer.OnFailure(await Assert.ThrowsAsync<SocketException>(() => DialAsync(dialer)), _remote);
        Assert.Contains(cause, _failures.Describe(addresses), StringComparison.Ordinal);

        dialer.OnAnswer(_remote);
        Assert.Null(_failures.Describe(addresses));
    }

    [Theory]
    [InlineData(SocketError.ConnectionRefused, "nothing listens there")]
    [InlineData(SocketError.HostUnreachable, "no route to it from here")]
    [InlineData(SocketError.NetworkUnreachable, "no route to it from here")]
    [InlineData(SocketError.InvalidArgument, "this machine does not send to it")]
    [InlineData(SocketError.TooManyOpenSockets, "no file descriptor is free here")]
    [InlineData(SocketError.TryAgain, "no answer from a name server")]
    public void A_failure_tells_a_server_that_is_down_from_one_out_of_reach(SocketError error, string reason)
    {
        DialerOf([]).OnFailure(new SocketException((int)error), _remote);

        Assert.Contains(reason, _failures.NoteOn($"raft.test:{_remote.Port}"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_name_in_a_refused_certificate_is_escaped_for_all_who_report_it()
    {
        var refusal = new System.Security.Authentication.AuthenticationException("CN=a\nb");

        var forAkka = DialerOf([]).OnFailure(refusal, _remote);

        Assert.EndsWith(@"CN=a\nb", forAkka.Message, StringComparison.Ordinal);
        Assert.Equal(@" Cannot connect: CN=a\nb.", _failures.NoteOn($"raft.test:{_remote.Port}"));
    }

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    private void BindFirst()
    {
        Skip.If(OperatingSystem.IsMacOS(), "macOS has only one loopback address.");
        _first.Bind(new IPEndPoint(First, _remote.Port!.Value));
    }

    private async Task<IPAddress> DialAsync(Dialer dialer)
    {
        var (socket, _, host) = await dialer.ConnectAsync(_remote, IPAddress.Any);
        socket.Dispose();
        return host;
    }

    private Dialer DialerOf(IPAddress[] ipv4, string settings = "port = 0") => new(
        TcpSettings.From(ConfigurationFactory.ParseString(settings)), handshakes: null, _failures,
        new RemoteWarnings(NoLogger.Instance, () => TimeSpan.Zero), _ => new TaskCompletionSource().Task)
    {
        Resolve = (_, family, _) => family == AddressFamily.InterNetwork && ipv4.Length > 0
            ? Task.FromResult(ipv4)
            : Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound)),
    };
}
