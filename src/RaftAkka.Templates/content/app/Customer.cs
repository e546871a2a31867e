using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Shop;

public sealed record GetCustomer : IQuery<CustomerState>;

// An order stores this message with its payment. So no crash loses it, and the customer handles it once.
public sealed record OrderPaid(string OrderId, int Amount);

public abstract record CustomerEvent;
public sealed record Bought(int Amount) : CustomerEvent;

public sealed record CustomerState(int PaidOrders, long Spent);

public interface IMailer
{
    Task SendReceiptAsync(string customer, int amount, string idempotencyKey, CancellationToken token);
}

/// <summary>Adds up what a customer has paid.</summary>
public sealed class Customer : Aggregate<CustomerState>
{
    public const string Name = "customer";

    public Customer(IMailer mailer) : base(new CustomerState(PaidOrders: 0, Spent: 0))
    {
        HandleQuery<GetCustomer, CustomerState>((customer, _) => customer);

        // If this throws or is interrupted, the message comes again. The key names the order, so it also
        // stays the same if a restore makes the order send its message again.
        HandleMessageAsync<OrderPaid>(async (_, paid, context) =>
        {
            await mailer.SendReceiptAsync(
                context.Id, paid.Amount, $"receipt-{paid.OrderId}", context.CancellationToken);
            return Store(new Bought(paid.Amount));
        });
    }

    // A customer's orders are erased with it. So a later payment is for a new order, and begins a new sum.
    // Without this line, the message would be parked. A handler can tell by context.IsErased.
    protected override ErasedIdMessages MessagesAfterErase => ErasedIdMessages.Handle;

    protected override CustomerState Apply(CustomerState state, object stored) => stored switch
    {
        Bought bought => new CustomerState(state.PaidOrders + 1, state.Spent + bought.Amount),
        _ => throw new NotSupportedException($"A customer cannot apply a {stored.GetType().Name}."),
    };
}
