using System.Diagnostics;
using System.Net.Sockets;
using Akka.Actor;
using Xunit.Sdk;

namespace RaftAkka.Repository.Tests;

/// <summary>The check that keeps sockets, processes and real clocks out of the first tier.</summary>
[Exempt(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine, "It only reads its samples.")]
public sealed class NeedsTests
{
    [Theory]
    [InlineData(nameof(Undeclared.Starts_a_process), "Undeclared.Starts_a_process -> Process.Start")]
    [InlineData(nameof(Undeclared.Uses_a_fixture), "Sockets: Undeclared.Uses_a_fixture -> Listener..ctor")]
    [InlineData(nameof(Undeclared.Reads_a_clock_after_an_await), "-> Stopwatch.GetTimestamp")]
    [InlineData(nameof(Undeclared.Reads_a_clock_in_a_lambda), "-> Stopwatch.GetTimestamp")]
    [InlineData(nameof(Undeclared.Has_an_actor_that_connects), "Caller.OnReceive -> TcpClient..ctor")]
    [InlineData(nameof(Undeclared.Uses_a_fixture_that_declares_a_need), "-> Remote.Start")]
    [InlineData(nameof(Undeclared.Calls_a_helper_that_declares_a_need), "-> Undeclared.MountDisk")]
    [InlineData(nameof(Undeclared.Declares_only_one_of_two_needs), "Add [Needs(Need.Processes)]")]
    public void A_test_with_an_undeclared_need_fails_and_shows_the_calls(string test, string expected) =>
        Assert.Contains(expected, FailureOf(typeof(Undeclared), test), StringComparison.Ordinal);

    [Theory]
    [InlineData(typeof(WithClassFixture)), InlineData(typeof(WithBaseClass)), InlineData(typeof(WithCleanUp))]
    public void What_runs_before_and_after_a_test_counts(Type sample) =>
        Assert.Contains("Sockets: ", FailureOf(sample, nameof(Empty.Does_nothing)), StringComparison.Ordinal);

    [Theory]
    [InlineData(typeof(Declared), nameof(Declared.Does_nothing))]
    [InlineData(typeof(Undeclared), nameof(Undeclared.Does_nothing))]
    [InlineData(typeof(Undeclared), nameof(Undeclared.Has_a_system_without_timers))]
    public void A_test_that_declares_all_that_it_needs_may_run(Type sample, string test) =>
        Assert.Null(CheckNeedsAttribute.ComplaintAbout(sample.GetMethod(test)!));

    [Fact]
    public void The_build_turns_the_check_on() =>
        Assert.True(typeof(NeedsTests).Assembly.IsDefined(typeof(CheckNeedsAttribute), inherit: false));

    private static string FailureOf(Type sample, string test) =>
        Assert.Throws<XunitException>(() => new CheckNeedsAttribute().Before(sample.GetMethod(test)!))
            .Message;

    private class Empty
    {
        public string Does_nothing() => GetType().Name;
    }

    private sealed class Undeclared : Empty
    {
        public static void Starts_a_process() => Process.Start("true");

        public static void Uses_a_fixture() => new Listener().Dispose();

        public static async Task<long> Reads_a_clock_after_an_await()
        {
            await Task.Yield();
            return Stopwatch.GetTimestamp();
        }

        public static Func<long> Reads_a_clock_in_a_lambda() => () => Stopwatch.GetTimestamp();

        public static Props Has_an_actor_that_connects() => Props.Create(() => new Caller());

        public static void Uses_a_fixture_that_declares_a_need() => Remote.Start();

        [Needs(Need.Sockets)]
        public static void Declares_only_one_of_two_needs()
        {
            Uses_a_fixture();
            Starts_a_process();
        }

        public static void Calls_a_helper_that_declares_a_need() => MountDisk();

        public static void Has_a_system_without_timers() => TimerlessSystem.Create("still").Dispose();

        [Needs(Need.Machine)]
        private static void MountDisk()
        {
        }
    }

    private sealed class WithClassFixture : Empty, IClassFixture<Listener>;

    private class WithListener : Empty
    {
        public Listener Listener { get; } = new();
    }

    private sealed class WithBaseClass : WithListener;

    private sealed class WithCleanUp : Empty, IDisposable
    {
        public void Dispose() => new Listener().Dispose();
    }

    [Needs(Need.Sockets)]
    private sealed class Declared : WithListener;

    private sealed class Listener : IDisposable
    {
        private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);

        public void Dispose() => _socket.Dispose();
    }

    private sealed class Caller : UntypedActor
    {
        protected override void OnReceive(object message) => new TcpClient().Dispose();
    }

    [Needs(Need.Sockets)]
    private static class Remote
    {
        public static void Start()
        {
        }
    }
}
