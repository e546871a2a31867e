using Akka.Cluster;
using Akka.Configuration;
using RaftAkka.Cluster.Formation;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class LinkTimesTests
{
    private const string Lease = "akka.coordination.lease.raft.heartbeat-timeout";
    private const string Resolver = "akka.cluster.split-brain-resolver";
    private const string Gate = "akka.remote.retry-gate-closed-for";
    private const string Interval = "akka.remote.transport-failure-detector.heartbeat-interval";
    private const string Pause = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause";

    private static readonly Config Akkas = ConfigurationFactory
        .FromResource<ClusterSettings>("Akka.Cluster.Configuration.Cluster.conf")
        .WithFallback(ConfigurationFactory
            .FromResource<Akka.Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));

    [Theory]
    [InlineData("", typeof(TakeoverMargin), 10)]
    [InlineData($"{Lease} = 2 s", typeof(TakeoverMargin), 5)]
    [InlineData($"{Lease} = 20 s", typeof(TakeoverMargin), 10)]
    [InlineData($"{Lease} = 30 s\n{Resolver}.stable-after = 90 s", typeof(TakeoverMargin), 30)]
    [InlineData($"{Lease} = 30 s", typeof(NoDowning), 30)]
    public void The_pause_of_a_connection_follows_the_lease(string own, Type provider, double pause) =>
        Assert.Equal([0.5, 1, pause], RemotingSeconds(WithOurs(own), provider));

    [Theory]
    [InlineData($"{Gate} = 5 s\n{Interval} = 4 s\n{Pause} = 120 s", 5, 4, 120)]
    [InlineData($"{Pause} = 2 s", 0.5, 4, 2)]
    public void An_applications_values_win_even_below_our_defaults(
        string own, double gate, double interval, double pause) =>
        Assert.Equal(
            [gate, interval, pause],
            RemotingSeconds(RaftFormation.DefaultConfiguration().WithFallback(own), typeof(TakeoverMargin)));

    [Theory]
    [InlineData("", typeof(TakeoverMargin), 14.0)]
    [InlineData($"{Resolver}.stable-after = 60 s", typeof(TakeoverMargin), 42.0)]
    [InlineData($"{Lease} = 30 s\n{Resolver}.stable-after = 30 s", typeof(TakeoverMargin), 26.0)]
    [InlineData($"{Resolver}.keep-majority.role = core", typeof(TakeoverMargin), null)]
    [InlineData($"{Resolver}.active-strategy = keep-oldest", typeof(TakeoverMargin), null)]
    [InlineData("", typeof(TakeoverMargin<NoDowning>), null)]
    public void Only_keep_majority_without_a_role_evicts(string own, Type provider, double? seconds) =>
        Assert.Equal(
            seconds, LinkTimes.EvictionDelay(WithOurs(own).WithFallback(Akkas), provider)?.TotalSeconds);

    [Fact]
    public void An_idle_connection_wakes_twice_a_second_and_still_acknowledges_before_a_resend()
    {
        var config = Remoting(WithOurs(""), typeof(TakeoverMargin));

        var timeout = config.GetTimeSpan("akka.remote.system-message-ack-piggyback-timeout");

        Assert.Equal(TimeSpan.FromSeconds(1), timeout);
        Assert.True(1.5 * timeout < config.GetTimeSpan("akka.remote.resend-interval"));
    }

    private static Config WithOurs(Config own) => own.WithFallback(RaftFormation.DefaultConfiguration());

    private static double[] RemotingSeconds(Config application, Type provider) => Array.ConvertAll(
        [Gate, Interval, Pause], key => Remoting(application, provider).GetTimeSpan(key).TotalSeconds);

    private static Config Remoting(Config application, Type provider)
    {
        var settings = new Akka.Actor.Settings(system: null, application);
        settings.InjectTopLevelFallback(Akkas);
        LinkTimes.AddRemotingDefaults(settings, provider);
        return settings.Config;
    }
}
