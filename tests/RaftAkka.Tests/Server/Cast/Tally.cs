using RaftAkka.Typed;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>An application's state machine, for stories that depend on the kind of machine.</summary>
internal sealed class Tally() : StateMachine<long, long, long>(0)
{
    public override long Apply(long command, CommandContext context) => State += command;
}
