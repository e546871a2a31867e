using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

internal sealed record Deposit(int Amount) : ICommand;

/// <summary>Sends so many credits of 1 to each recipient, if the balance covers them.</summary>
internal sealed record Transfer(IReadOnlyList<string> To, int Credits = 1, bool IsChecked = false) : ICommand;

internal sealed record StartInterest : ICommand;

/// <param name="From">
/// Gets a refund if the recipient is empty and has the id <see cref="Account.Picky"/>.
/// </param>
internal record Credit(string From);

/// <summary>Its handler awaits the fraud check.</summary>
internal sealed record CheckedCredit(string From) : Credit(From);

internal sealed record InterestDue(DateTimeOffset Night);

internal sealed record Booked(int Amount);

internal sealed record Funds(int Balance);

/// <summary>What the handlers need from outside.</summary>
internal interface IBankServices
{
    Task CheckAsync(HandlerContext context);

    void OnInterest(DateTimeOffset night, DateTimeOffset nextNight);
}

internal sealed class Account : Aggregate<Funds>
{
    public const string Picky = "picky";

    public static readonly TimeSpan Day = TimeSpan.FromMilliseconds(500);

    public Account(IBankServices bank)
        : base(new Funds(0))
    {
        Handle<Deposit>((_, deposit) => Store(new Booked(deposit.Amount)));
        Handle<Transfer>(OnTransfer);
        Handle<StartInterest>((_, _, context) => ScheduleInterest(NightAfter(context.Now)));
        HandleMessage<Credit>((funds, credit, context) => context.Id == Picky && funds.Balance == 0
            ? Send<Account>(credit.From, new Credit(Picky))
            : Store(new Booked(1)));
        HandleMessageAsync<CheckedCredit>(async (_, _, context) =>
        {
            await bank.CheckAsync(context);
            return Store(new Booked(1));
        });
        HandleMessage<InterestDue>((_, due, context) =>
        {
            bank.OnInterest(due.Night, NightAfter(context.Now));
            return ScheduleInterest(NightAfter(context.Now));
        });
    }

    protected override Funds Apply(Funds state, object stored) =>
        new(state.Balance + ((Booked)stored).Amount);

    private static DateTimeOffset NightAfter(DateTimeOffset time) =>
        time.AddTicks(Day.Ticks - (time.UtcTicks % Day.Ticks));

    private Changes ScheduleInterest(DateTimeOffset night) =>
        ScheduleReminder("interest", new InterestDue(night), night);

    private Decision OnTransfer(Funds funds, Transfer transfer, HandlerContext context)
    {
        var recipients = transfer.To.SelectMany(id => Enumerable.Repeat(id, transfer.Credits)).ToList();
        var credit = transfer.IsChecked ? new CheckedCredit(context.Id) : new Credit(context.Id);
        return recipients.Count > funds.Balance
            ? Refuse("not-covered", "The balance is too low.")
            : recipients.Aggregate(
                Store(new Booked(-recipients.Count)), (changes, id) => changes.Send<Account>(id, credit));
    }
}
