using RaftAkka.Cluster.Aggregates;

namespace Wallets;

public sealed record OpenAccount(int Amount) : ICommand;
public sealed record Transfer(string To, int Amount) : ICommand;
public sealed record Credit(string From, int Amount);   // Messages need no interface.
public sealed record Refund(int Amount);

public sealed record AccountOpened;
public sealed record Booked(int Amount);
public sealed record Funds(bool IsOpen, int Value);

public sealed class BankAccount : Aggregate<Funds>
{
    public const string Unclaimed = "unclaimed";   // The bank's own account.

    public BankAccount() : base(new Funds(IsOpen: false, Value: 0))
    {
        Handle<OpenAccount>((funds, open) =>
            funds.IsOpen ? NoChanges : Store(new AccountOpened(), new Booked(open.Amount)));
        Handle<Transfer>(OnTransfer);
        HandleMessage<Credit>((funds, credit) => funds.IsOpen
            ? Store(new Booked(credit.Amount))
            : Send<BankAccount>(credit.From, new Refund(credit.Amount)));
        HandleMessage<Refund>((_, refund, context) => context is { IsErased: true, Id: not Unclaimed }
            ? Send<BankAccount>(Unclaimed, refund)
            : Store(new Booked(refund.Amount)));
    }

    // An erased account is not open, so it returns a credit. The bank keeps a refund to it.
    protected override ErasedIdMessages MessagesAfterErase => ErasedIdMessages.Handle;

    protected override Funds Apply(Funds state, object stored) => stored switch
    {
        AccountOpened => state with { IsOpen = true },
        Booked booked => state with { Value = state.Value + booked.Amount },
        _ => throw new NotSupportedException($"An account cannot apply a {stored.GetType().Name}."),
    };

    private Decision OnTransfer(Funds funds, Transfer transfer, HandlerContext context)
    {
        if (transfer.Amount < 1 || transfer.Amount > funds.Value)
            return Refuse("not-covered", $"The amount must be from 1 to {funds.Value}.");

        return Store(new Booked(-transfer.Amount))
            .Send<BankAccount>(transfer.To, new Credit(context.Id, transfer.Amount));
    }
}
