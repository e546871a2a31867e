using RaftAkka.Cluster.Aggregates;

namespace Wallets;

public interface IPayments
{
    Task<bool> TryChargeAsync(string customer, string idempotencyKey, CancellationToken token);
}

public sealed record Subscribe : ICommand;
public sealed record Unsubscribe : ICommand;
public sealed record Charge;
public sealed record RenewalDue;

public sealed record Subscribed;
public sealed record Charged(DateTimeOffset At);
public sealed record Ended;

public sealed record Plan(bool IsActive, DateTimeOffset? LastCharge);

public sealed class Subscription : Aggregate<Plan>
{
    public Subscription(IPayments payments) : base(new Plan(IsActive: false, LastCharge: null))
    {
        Handle<Subscribe>((plan, _, context) => plan.IsActive
            ? NoChanges
            : Store(new Subscribed()).Send<Subscription>(context.Id, new Charge()));
        Handle<Unsubscribe>((_, _) => Store(new Ended()).CancelReminder("renewal"));

        // A reminder can be canceled after its handler has run, so it leaves the payment to a message.
        HandleMessage<RenewalDue>((_, _, context) => Send<Subscription>(context.Id, new Charge()));
        HandleMessageAsync<Charge>(async (plan, _, context) =>
        {
            if (!await payments.TryChargeAsync(context.Id, context.IdempotencyKey, context.CancellationToken))
                return Store(new Ended());

            var charged = Store(new Charged(context.Now));
            return plan.IsActive
                ? charged.ScheduleReminder("renewal", new RenewalDue(), TimeSpan.FromDays(30))
                : charged;
        });
    }

    protected override Plan Apply(Plan state, object stored) => stored switch
    {
        Subscribed => state with { IsActive = true },
        Charged charged => state with { LastCharge = charged.At },
        Ended => state with { IsActive = false },
        _ => throw new NotSupportedException($"A subscription cannot apply a {stored.GetType().Name}."),
    };
}
