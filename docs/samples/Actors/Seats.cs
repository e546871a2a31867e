using RaftAkka.Typed;

namespace Theater;

public abstract record SeatCommand;
public sealed record Reserve(int Seat, string Guest) : SeatCommand;
public sealed record Outcome(bool Reserved);
public sealed record SeatsOf(string Guest) : IQuery<int>;

/// <summary>The guests by their seats. The first guest who asks for a seat gets it.</summary>
public sealed class Seats()
    : StateMachine<Dictionary<int, string>, SeatCommand, Outcome>([]), IQueryHandler<SeatsOf, int>
{
    public override Outcome Apply(SeatCommand command, CommandContext context) =>
        new(command is Reserve reserve && State.TryAdd(reserve.Seat, reserve.Guest));

    public int Query(SeatsOf query) => State.Values.Count(guest => guest == query.Guest);
}
