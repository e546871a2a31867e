using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

public sealed class ClockInMachineTests
{
    [Fact]
    public void A_machine_whose_Apply_reaches_a_clock_cannot_be_created() => Assert.Matches(
        @"^Renewing is not deterministic: Renew\.Until uses DateTime\.UtcNow.*context\.Time",
        Assert.Throws<NotSupportedException>(() => new Renewing()).Message);

    [Fact]
    public void A_machine_that_marks_its_use_of_a_clock_can() => Assert.Equal(0, new Tracing().State);

    private sealed record Renew(int Days)
    {
        [Exempt(Need.RealTime, "No test applies a command.")]
        public long Until() => DateTime.UtcNow.AddDays(Days).Ticks;
    }

    private sealed class Renewing() : StateMachine<long, Renew, long>(0)
    {
        public override long Apply(Renew command, CommandContext context) => State = command.Until();
    }

    private sealed class Tracing() : StateMachine<long, Renew, long>(0)
    {
        public override long Apply(Renew command, CommandContext context)
        {
            Trace(command);
            return State = context.Time.AddDays(command.Days).Ticks;
        }

        [AllowNonDeterministic]
        private static void Trace(Renew command) => GC.KeepAlive(command.Until());
    }
}
