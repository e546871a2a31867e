using RaftAkka.Cluster.Aggregates;

namespace Wallets;

/// <summary>Like <see cref="Tickets"/>, but its command's handler awaits.</summary>
internal sealed class AwaitingTickets : Aggregate<TicketState>
{
    public const string Name = "slowtickets";

    public AwaitingTickets() : base(new TicketState(0))
    {
        HandleAsync<TakeTicket, long>(async (state, _, context) =>
        {
            Runs.Report(Name, context.Id, context.IdempotencyKey);
            await Task.Yield();
            return Store(new TicketTaken(state.Last + 1)).ThenAnswer(after => after.Last);
        });
        HandleQuery<CountTickets, long>((state, _) => state.Last);
    }

    protected override TicketState Apply(TicketState state, object stored) =>
        new(((TicketTaken)stored).Number);
}
