using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

public sealed record SellTickets(ImmutableList<string> Buyers) : ICommand;
public sealed record CancelShow : ICommand;
public sealed record GetRefunds : IQuery<ImmutableList<string>>;

public sealed record RefundPage(int From);
public sealed record RefundTicket;

public sealed record TicketSold(string Buyer);
public sealed record ShowCanceled;
public sealed record TicketRefunded(string Show);

public sealed record ShowState(ImmutableList<string> Buyers, bool IsCanceled);
public sealed record Refunds(ImmutableList<string> Shows);

/// <summary>The fan-out in docs/building/recipes.md.</summary>
public sealed class Show : Aggregate<ShowState>
{
    private const int PageSize = 500;

    public Show() : base(new ShowState([], IsCanceled: false))
    {
        Handle<SellTickets>((show, sell) => show.IsCanceled
            ? Refuse("canceled", "The show is canceled.")
            : Store(sell.Buyers.Select(buyer => new TicketSold(buyer))));
        Handle<CancelShow>((show, _, context) => show.IsCanceled ? NoChanges
            : Store(new ShowCanceled()).Send<Show>(context.Id, new RefundPage(From: 0)));
        HandleMessage<RefundPage>((show, page, context) =>
        {
            var changes = NoChanges;
            foreach (var buyer in show.Buyers.Skip(page.From).Take(PageSize))
                changes = changes.Send<Buyer>(buyer, new RefundTicket());

            var next = page.From + PageSize;
            return next < show.Buyers.Count ? changes.Send<Show>(context.Id, new RefundPage(next)) : changes;
        });
    }

    protected override ShowState Apply(ShowState state, object stored) => stored is TicketSold sold
        ? state with { Buyers = state.Buyers.Add(sold.Buyer) }
        : state with { IsCanceled = true };
}

public sealed class Buyer : Aggregate<Refunds>
{
    public Buyer() : base(new Refunds([]))
    {
        HandleMessage<RefundTicket>((_, _, context) => Store(new TicketRefunded(context.SenderId!)));
        HandleQuery<GetRefunds, ImmutableList<string>>((refunds, _) => refunds.Shows);
    }

    protected override Refunds Apply(Refunds state, object stored) =>
        new(state.Shows.Add(((TicketRefunded)stored).Show));
}
