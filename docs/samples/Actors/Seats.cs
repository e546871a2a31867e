using RaftAkka.Typed;

namespace Theater;

public sealed record Reserve(int Seat, string Guest);
public sealed record Outcome(bool Reserved);
public sealed record SeatsOf(string Guest) : IQuery<int>;

/// <summary>The guests by their seats. The first guest who asks for a seat gets it.</summary>
public sealed class Seats()
    : StateMachine<Dictionary<int, string>, Reserve, Outcome>([]), IQueryHandler<SeatsOf, int>
{
    public override Outcome Apply(Reserve command, CommandContext context) =>
        new(State.TryAdd(command.Seat, command.Guest));

    public int Query(SeatsOf query) => State.Values.Count(guest => guest == query.Guest);
}
