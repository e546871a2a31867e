using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Tests.Entities;
using RaftAkka.Testing;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>Akka's resolver reads the calendar clock, which a test can only step for the scheduler.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ClockStepTests
{
    private const string HigherAddress = "akka.remote.dot-netty.tcp.hostname = 127.0.0.2";

    private static readonly Config Settings = ConfigurationFactory.ParseString($$"""
        {{Patience.Akka}}
        akka { loglevel = INFO, stdout-loglevel = OFF, loggers = [] }
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.scheduler.implementation = "{{typeof(SteppingScheduler).AssemblyQualifiedName}}"
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster.split-brain-resolver.stable-after = 1 h
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 1 h
        """).WithFallback(RaftFormation.DefaultConfiguration());

    [Fact]
    public void No_instability_downs_all_members()
    {
        using var system = ActorSystem.Create("shop", Settings);

        Assert.Equal(
            TimeSpan.Zero, new SplitBrainResolverSettings(system.Settings.Config).DownAllWhenUnstable);
    }

    [Theory]
    [InlineData(+2), InlineData(-2)]
    public async Task After_a_step_of_the_clock_the_resolver_begins_its_wait_again(int hours)
    {
        using var first = ActorSystem.Create("shop", Settings);

        // The lower address is always the leader.
        using var second = ActorSystem.Create(
            "shop", ConfigurationFactory.ParseString(HigherAddress).WithFallback(Settings));
        var log = new Recorder(first);
        first.EventStream.Subscribe(log, typeof(Info));
        var cluster = Akka.Cluster.Cluster.Get(first);
        var (survivor, lost) = (new AkkaNode(cluster), new AkkaNode(Akka.Cluster.Cluster.Get(second)));
        survivor.JoinSelf();
        await Within.Eventually("one is up", () => survivor.Members.Count == 1);
        lost.Join([survivor.Name]);
        await Within.Eventually(
            "both are up", () => survivor.Members.Values.Count(status => status == MemberStatus.Up) == 2);
        await second.Terminate();
        survivor.MarkDead(lost.Name);
        await Within.Eventually("the resolver waits", () => cluster.State.Unreachable.Count == 1);
        await Within.Eventually("the resolver is responsible", () => Starts() == 1);

        ((SteppingScheduler)first.Scheduler).Step = TimeSpan.FromHours(hours);

        await Within.Eventually("a new resolver is responsible", () => Starts() == 2);
        Assert.Equal([MemberStatus.Up, MemberStatus.Up], survivor.Members.Values);

        int Starts() => log.Messages.Count(line => $"{((Info)line).Message}".Contains(
            "now the leader responsible for taking SBR decisions", StringComparison.Ordinal));
    }

    private sealed class SteppingScheduler(Config config, ILoggingAdapter log)
        : VirtualScheduler(config, log), IDisposable
    {
        private readonly Stopwatch _running = Stopwatch.StartNew();
        private readonly HashedWheelTimerScheduler _timers = new(config, log);

        public TimeSpan Step { get; set; }

        public override TimeSpan MonotonicClock => _running.Elapsed;

        public override TimeSpan HighResMonotonicClock => _running.Elapsed;

        protected override DateTimeOffset TimeNow => DateTimeOffset.UnixEpoch + _running.Elapsed + Step;

        void IDisposable.Dispose()
        {
            _running.Stop();
            _timers.Dispose();
        }

        protected override void Schedule(TimeSpan delay, Action action)
        {
            if (_running.IsRunning) ((IActionScheduler)_timers).ScheduleOnce(delay, action);
        }
    }
}
