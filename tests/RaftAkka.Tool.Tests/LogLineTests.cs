using System.Text.Json;
using Akka.Event;
using RaftAkka.Telemetry;
using RaftAkka.Tool.Node;

namespace RaftAkka.Tool.Tests;

public sealed class LogLineTests
{
    private static readonly DateTime Time = new(2026, 3, 4, 5, 6, 7, 89, DateTimeKind.Utc);

    [Fact]
    public void Text_has_time_level_and_message() => Assert.Equal(
        "2026-03-04T05:06:07.089Z warning the disk is slow",
        LogLine.Write(LogFormat.Text, Time, LogLevel.WarningLevel, "x", "the disk is slow"));

    [Fact]
    public void Json_is_one_line_also_for_a_message_of_two()
    {
        var line = LogLine.Write(LogFormat.Json, Time, LogLevel.ErrorLevel, "akka://raftakka/user/raft", "broken \"n1\"\nsecond");

        Assert.DoesNotContain('\n', line);
        var read = JsonElement.Parse(line);
        Assert.Equal(
            ["2026-03-04T05:06:07.089Z", "error", "akka://raftakka/user/raft", "broken \"n1\"\nsecond"],
            read.EnumerateObject().Select(property => property.Value.GetString()));
        Assert.Equal(["time", "level", "source", "message"], read.EnumerateObject().Select(property => property.Name));
    }

    [Fact]
    public void Json_has_the_id_and_the_name_of_the_event() => Assert.Contains(
        "\"eventId\":502,\"event\":\"DiskSlow\"",
        LogLine.Write(LogFormat.Json, Time, LogLevel.WarningLevel, "x", "the disk is slow", LogId.DiskSlow), StringComparison.Ordinal);

    [Theory]
    [InlineData(LogLevel.ErrorLevel, "<3>one\n<3>two")]
    [InlineData(LogLevel.WarningLevel, "<4>one\n<4>two")]
    [InlineData(LogLevel.InfoLevel, "<6>one\n<6>two")]
    [InlineData(LogLevel.DebugLevel, "<7>one\n<7>two")]
    public void The_journal_gets_the_priority_of_every_line(LogLevel level, string expected) =>
        Assert.Equal(expected, LogLine.Write(LogFormat.Systemd, Time, level, "x", "one\ntwo"));

    [Theory]
    [InlineData("8:1234", "socket:[1234]", LogFormat.Systemd)]
    [InlineData("8:1234", "socket:[12345]", LogFormat.Text)]   // The variable is inherited, but the output is redirected.
    [InlineData("8:1234", "/var/log/raft.log", LogFormat.Text)]
    [InlineData("8:1234", null, LogFormat.Text)]
    [InlineData(null, "socket:[1234]", LogFormat.Text)]
    public void The_journal_is_recognized_by_its_socket(string? variable, string? standardError, object format) =>
        Assert.Equal(format, SystemdJournal.Format(variable, standardError));
}
