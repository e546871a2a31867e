using System.Text;
using RaftAkka.Protocol;
using Xunit;

namespace Manual;

/// <summary>A state machine is plain code: it is tested without any server.</summary>
public sealed class SeatMachineTests
{
    private readonly SeatMachine _seats = new();

    [Fact]
    public void A_seat_is_reserved_once()
    {
        Assert.Equal("ok", Apply("reserve 4A ann"));
        Assert.Equal("taken", Apply("reserve 4A bob"));
        Assert.Equal("ann", Ask(_seats, "4A"));
    }

    [Fact]
    public void Bad_input_is_a_result() => Assert.Equal("unknown command", Apply("resrve 4A ann"));

    [Fact]
    public void A_snapshot_holds_the_state_of_its_capture()
    {
        Apply("reserve 4A ann");
        using var captured = _seats.CaptureSnapshot();
        Apply("reserve 4B bob");

        using var stream = new MemoryStream();
        captured.WriteTo(stream);
        stream.Position = 0;
        var restored = new SeatMachine();
        restored.Restore(stream);

        Assert.Equal(("ann", "nobody"), (Ask(restored, "4A"), Ask(restored, "4B")));
    }

    private string Apply(string command) => Encoding.UTF8.GetString(_seats.Apply(new CommittedCommand(
        new LogIndex(1), default, default, Encoding.UTF8.GetBytes(command))).Span);

    private static string Ask(SeatMachine seats, string seat) =>
        Encoding.UTF8.GetString(seats.Query(Encoding.UTF8.GetBytes(seat)).Span);
}
