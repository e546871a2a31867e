using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

internal sealed record Deposit(int Amount) : ICommand;

/// <summary>Sends so many credits of 1 to each recipient, if the balance covers them.</summary>
internal sealed record Transfer(IReadOnlyList<string> To, int Credits = 1, bool IsChecked = false) : ICommand;

/// <summary>A transfer to one recipient, whose charges the fraud check can tell from all others.</summary>
internal sealed record Order(string Name, string To, int Credits, CreditKind Kind) : ICommand;

internal enum CreditKind
{
    Plain,
    Checked,
    Closing,
}

/// <summary>Its handler sends up to two credits to an heir, and erases its own account.</summary>
internal sealed record Close(string Heir) : ICommand;

/// <summary>Puts personal data into an event, the state, an answer and a reminder.</summary>
internal sealed record Rename(string Owner) : ICommand<string>;

internal sealed record GetStatement : IQuery<Statement>;

internal sealed record Statement(long Version, Funds Funds);

internal sealed record StartInterest : ICommand;

/// <param name="From">
/// Gets a refund if the recipient is empty and has the id <see cref="Account.Picky"/>.
/// </param>
internal record Credit(string From);

/// <summary>Its handler awaits the fraud check.</summary>
internal sealed record CheckedCredit(string From, string? Charge = null) : Credit(From);

/// <summary>Its handler sends it back through the fraud check, and erases its own account.</summary>
internal sealed record ClosingCredit(string From, string Charge) : Credit(From);

internal sealed record Birthday(string Owner);

internal sealed record InterestDue(DateTimeOffset Night);

internal sealed record Booked(int Amount, string? Owner = null);

internal sealed record Funds(int Balance, string? Owner = null)
{
    public Funds After(Booked booked) => new(Balance + booked.Amount, booked.Owner ?? Owner);
}

/// <summary>What the handlers need from outside.</summary>
internal interface IBankServices
{
    /// <summary>Whether erased accounts pass credits on to the house. Otherwise those are parked.</summary>
    bool HandlesErased => false;

    Task CheckAsync(CheckedCredit credit, HandlerContext context);

    void OnInterest(DateTimeOffset night, DateTimeOffset nextNight);
}

/// <summary>The erase of the instance that runs a handler.</summary>
internal delegate Task EraseAccount(string id);

internal sealed class Account : Aggregate<Funds>
{
    public const string Picky = "picky";

    /// <summary>Nobody erases it.</summary>
    public const string House = "house";

    public static readonly TimeSpan Day = TimeSpan.FromMilliseconds(500);

    private readonly bool _handlesErased;

    public Account(IBankServices bank, EraseAccount erase)
        : base(new Funds(0))
    {
        _handlesErased = bank.HandlesErased;
        Handle<Deposit>((_, deposit) => Store(new Booked(deposit.Amount)));
        Handle<Transfer>(OnTransfer);
        Handle<Order>((funds, order, context) => Pay(funds, [.. Enumerable.Range(0, order.Credits)
            .Select(index => (order.To, CreditOf(order.Kind, context.Id, $"{order.Name}/{index}")))]));
        HandleAsync<Close>(async (funds, close, context) =>
        {
            await erase(context.Id);
            var credit = (close.Heir, new Credit(context.Id));
            return Pay(funds, [.. Enumerable.Repeat(credit, Math.Min(funds.Balance, 2))]);
        });
        Handle<Rename, string>((_, rename) => Store(new Booked(0, rename.Owner))
            .ScheduleReminder("birthday", new Birthday(rename.Owner), Day)
            .ThenAnswer(_ => rename.Owner));
        HandleQuery<GetStatement, Statement>((funds, _, context) => new(context.Version, funds));
        Handle<StartInterest>((_, _, context) => ScheduleInterest(NightAfter(context.Now)));
        HandleMessage<Credit>((funds, credit, context) => context.Id == Picky && funds.Balance == 0
            ? Send<Account>(credit.From, new Credit(Picky))
            : Accept(context));
        HandleMessageAsync<CheckedCredit>(async (_, credit, context) =>
        {
            await bank.CheckAsync(credit, context);
            return Accept(context);
        });
        HandleMessageAsync<ClosingCredit>(async (_, credit, context) =>
        {
            await erase(context.Id);
            return Send<Account>(credit.From, new CheckedCredit(context.Id, credit.Charge));
        });
        HandleMessage<Birthday>((_, birthday) => Store(new Booked(0, birthday.Owner)));
        HandleMessage<InterestDue>((_, due, context) =>
        {
            bank.OnInterest(due.Night, NightAfter(context.Now));
            return ScheduleInterest(NightAfter(context.Now));
        });
    }

    protected override ErasedIdMessages MessagesAfterErase =>
        _handlesErased ? ErasedIdMessages.Handle : ErasedIdMessages.Park;

    protected override Funds Apply(Funds state, object stored) => state.After((Booked)stored);

    private static Credit CreditOf(CreditKind kind, string from, string charge) => kind switch
    {
        CreditKind.Checked => new CheckedCredit(from, charge),
        CreditKind.Closing => new ClosingCredit(from, charge),
        _ => new Credit(from),
    };

    private static DateTimeOffset NightAfter(DateTimeOffset time) =>
        time.AddTicks(Day.Ticks - (time.UtcTicks % Day.Ticks));

    private Changes Accept(HandlerContext context) => _handlesErased && context.IsErased
        ? Send<Account>(House, new Credit(context.Id))
        : Store(new Booked(1));

    private Changes ScheduleInterest(DateTimeOffset night) =>
        ScheduleReminder("interest", new InterestDue(night), night);

    private Decision OnTransfer(Funds funds, Transfer transfer, HandlerContext context)
    {
        var credit = transfer.IsChecked ? new CheckedCredit(context.Id) : new Credit(context.Id);
        var credits = transfer.To.SelectMany(id => Enumerable.Repeat((id, credit), transfer.Credits));
        return Pay(funds, [.. credits]);
    }

    private Decision Pay(Funds funds, List<(string To, Credit Value)> credits) =>
        credits.Count > funds.Balance
            ? Refuse("not-covered", "The balance is too low.")
            : credits.Aggregate(
                Store(new Booked(-credits.Count)), (all, one) => all.Send<Account>(one.To, one.Value));
}
