using RaftAkka.Cluster.Aggregates;

namespace Wallets;

public sealed record StartPayment : ICommand;
public sealed record ConfirmPayment : ICommand;

public sealed record Started;
public sealed record Confirmed;
public sealed record Settled;

public sealed record PaymentState(bool IsStarted, bool IsConfirmed);

/// <summary>The early webhook in docs/building/recipes.md.</summary>
public sealed class Payment : Aggregate<PaymentState>
{
    public Payment() : base(new PaymentState(IsStarted: false, IsConfirmed: false))
    {
        Handle<StartPayment>((payment, _) => payment.IsStarted ? NoChanges
            : payment.IsConfirmed ? Store(new Started(), new Settled()) : Store(new Started()));
        Handle<ConfirmPayment>((payment, _) => payment.IsConfirmed ? NoChanges   // The webhook sends this.
            : payment.IsStarted ? Store(new Confirmed(), new Settled()) : Store(new Confirmed()));
    }

    protected override PaymentState Apply(PaymentState state, object stored) => stored switch
    {
        Started => state with { IsStarted = true },
        Confirmed => state with { IsConfirmed = true },
        _ => state,
    };
}
