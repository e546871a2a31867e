using Akka.Event;
using RaftAkka.Tool.Node;

namespace RaftAkka.Tool.Tests;

public sealed class LogFilterTests
{
    private readonly Clock _clock = new();
    private readonly LogFilter _noise;

    public LogFilterTests() => _noise = new LogFilter(_clock);

    [Fact]
    public void Messages_of_Raft_are_never_omitted()
    {
        Assert.False(_noise.Suppresses(LogLevel.InfoLevel, "akka://raftakka/user/raft/server", "the leader is n2"));
        Assert.False(_noise.Suppresses(LogLevel.InfoLevel, "akka://raftakka/user/raft/server", "the leader is n2"));
    }

    [Fact]
    public void Routine_messages_of_the_transport_are_omitted() =>
        Assert.True(_noise.Suppresses(LogLevel.InfoLevel, "remoting", "Remoting started"));

    [Fact]
    public void Messages_of_the_transport_about_unreachable_peers_are_omitted() =>
        Assert.True(_noise.Suppresses(
            LogLevel.WarningLevel, "akka://raftakka/system/endpointManager/x", "Tried to associate with unreachable remote address [x]"));

    [Fact]
    public void The_handshake_timeouts_of_a_hanging_peer_are_omitted() =>
        Assert.True(_noise.Suppresses(LogLevel.ErrorLevel, "remoting", "No response from remote for outbound association."));

    [Fact]
    public void The_same_message_is_logged_once_in_ten_seconds()
    {
        Assert.False(_noise.Suppresses(LogLevel.WarningLevel, "remoting", "Oversized payload: 123 bytes from a peer"));
        Assert.True(_noise.Suppresses(LogLevel.WarningLevel, "remoting", "Oversized payload: 123 bytes from another"));
        Assert.False(_noise.Suppresses(LogLevel.WarningLevel, "remoting", "Something else"));

        _clock.Now += TimeSpan.FromSeconds(10);

        Assert.False(_noise.Suppresses(LogLevel.WarningLevel, "remoting", "Oversized payload: 123 bytes from a peer"));
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; } = TimeSpan.FromHours(1);

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
