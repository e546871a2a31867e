using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

internal sealed record TakeTicket : ICommand<long>;

internal sealed record CountTickets : IQuery<long>;

internal sealed record TicketTaken(long Number);

internal sealed record TicketState(long Last);

/// <summary>Hands out numbers. Its state does not grow, so it suits a heavy load.</summary>
internal sealed class Tickets : Aggregate<TicketState>
{
    public Tickets() : base(new TicketState(0))
    {
        Handle<TakeTicket, long>((state, _) =>
            Store(new TicketTaken(state.Last + 1)).ThenAnswer(after => after.Last));
        HandleQuery<CountTickets, long>((state, _) => state.Last);
    }

    protected override TicketState Apply(TicketState state, object stored) =>
        new(((TicketTaken)stored).Number);
}
