using System.Collections.Immutable;
using System.Text.Json.Serialization;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

internal sealed record Add(string Item) : ICommand<int>
{
    [JsonIgnore]
    public string? User { get; init; }
}

internal sealed record AddAll(IReadOnlyList<string> Items) : ICommand<int>;

internal sealed record Pay(string Item) : ICommand<int>;

internal sealed record Give(string To, string Item, bool IsMailed = false) : ICommand;

internal sealed record Err(Mistake Mistake) : ICommand<string>;

internal sealed record GetItems : IQuery<ImmutableList<string>>;

internal sealed record GetFirstLetter : IQuery<string>;

/// <summary>Its handler throws unless the cart has so many items.</summary>
internal sealed record AddAt(int Count, string Item) : ICommand<int>;

internal sealed record Spill(int Events = 0, int Messages = 0, int ItemLength = 0) : ICommand<string?>;

internal sealed record Deny(int Length) : ICommand<int>;

/// <summary>Its handlers block.</summary>
internal sealed record Weigh(string Item) : ICommand<int>, IQuery<int>;

internal sealed record Remind(string Name, string Item, string? Cancels = null) : ICommand;

internal sealed record Stall : ICommand;

internal sealed record GetIgnored : IQuery<Add>;

internal sealed record Gift(string Item);

internal sealed record Parcel(string Item);

internal sealed record Added(IReadOnlyList<string> Items);

internal sealed record Unstorable(Action Run);

internal sealed record Contents(ImmutableList<string> Items);

public enum Mistake
{
    Throws,
    DropsStore,
    DropsSend,
    DropsRefusal,
    StoresAndRefuses,
    StoresList,
    StoresUnstorable,
    StoresUnapplied,
    StoresTooMuch,
    AnswersTooMuch,
    SendsCommand,
    SendsToNobody,
    NamesReminderAsMessage,
    SendsInAnswer,
    SendsUnhandled,
    StoresIgnored,
    SendsIgnored,
    SendsToLongId,
    SendsToAbsentClass,
}

/// <summary>A service whose calls the test ends.</summary>
internal sealed class Provider
{
    public List<(string Item, HandlerContext Context, TaskCompletionSource End)> Calls { get; } = [];

    /// <summary>Stands for a call that blocks its thread.</summary>
    public Action Block { get; set; } = () => { };

    /// <summary>Stands for a setting that is reloaded.</summary>
    public ImmutableList<string> Gifts { get; set; } = [];

    public Task CallAsync(string item, HandlerContext context)
    {
        Calls.Add((item, context, new TaskCompletionSource()));
        return Calls[^1].End.Task;
    }
}

internal class Cart : Aggregate<Contents>
{
    public Cart()
        : this([])
    {
    }

    protected Cart(ImmutableList<string> initial)
        : base(new Contents(initial))
    {
        HandleQuery<GetFirstLetter, string>((cart, _) => cart.Items[0][..1]);
        Handle<Add, int>((cart, add) => cart.Items.Contains(add.Item)
            ? Refuse("twice", $"The cart has {add.Item}.")
            : Put(add.Item).ThenAnswer(after => after.Items.Count));
        Handle<AddAll, int>((_, add) => Store(new Added(add.Items)).ThenAnswer(after => after.Items.Count));
        Handle<Give>((_, give) => Send(
            Recipient.Entity("cart", give.To), give.IsMailed ? new Parcel(give.Item) : new Gift(give.Item)));
        Handle<Err, string>((_, err) => Make(err.Mistake));
        Handle<AddAt, int>((cart, add) => cart.Items.Count == add.Count
            ? Put(add.Item).ThenAnswer(after => after.Items.Count)
            : throw new IOException("Wrong place."));
        Handle<Spill, string?>((_, spill) => Enumerable.Range(0, spill.Messages)
            .Aggregate(
                Store(Enumerable.Repeat(new Added([new string('x', spill.ItemLength)]), spill.Events)),
                (changes, number) => changes.Send<Cart>("bob", new Gift($"{number}")))
            .ThenAnswer<string?>(_ => null));
        Handle<Deny, int>((_, deny) => Refuse("n", new string('o', deny.Length - 1)));
        Handle<Remind>((_, remind) => ScheduleReminder(remind.Name, remind, TimeSpan.Zero));
        HandleMessage<Remind>(
            (_, due) => due.Cancels is null ? Put(due.Item) : Put(due.Item).CancelReminder(due.Cancels));
        HandleQuery<GetIgnored, Add>((_, _) => new Add("tea") { User = "ann" });
        HandleQuery<GetItems, ImmutableList<string>>((cart, _) => cart.Items);
        HandleMessage<Gift>(
            (_, gift) => gift.Item == "bad" ? throw new IOException("Bad gift.") : Put(gift.Item));
    }

    protected override Contents Apply(Contents state, object stored) =>
        stored is Beep ? state : new(state.Items.AddRange(((Added)stored).Items));

    protected Changes Put(string item) => Store(new Added([item]));

    private Decision<string> Make(Mistake mistake)
    {
        if (mistake is Mistake.DropsStore or Mistake.StoresAndRefuses) _ = Put("dropped");
        if (mistake == Mistake.DropsSend) _ = Send<Cart>("bob", new Gift("dropped"));
        if (mistake == Mistake.DropsRefusal) _ = Refuse("no", "No.");
        if (mistake == Mistake.StoresAndRefuses) return Refuse("no", "No.");

        var first = Put("first");
        if (mistake == Mistake.SendsInAnswer)
            return first.ThenAnswer(_ => $"{Send<Cart>("b", new Gift(""))}");

        return (mistake switch
        {
            Mistake.Throws => throw new IOException("It fails."),
            Mistake.StoresList => first.Store(new Added([]), new List<Added>()),
            Mistake.StoresUnstorable => first.Store(new Unstorable(() => { })),
            Mistake.StoresUnapplied => first.Store(new Gift("no event")),
            Mistake.StoresTooMuch => first.Store(new Added([new string('x', 3_000_000)])),
            Mistake.SendsCommand => first.Send<Cart>("bob", new Add("tea")),
            Mistake.SendsToNobody => first.Send(Recipient.Entity("nobody", "bob"), new Gift("tea")),
            Mistake.NamesReminderAsMessage =>
                first.ScheduleReminder("$from/x", new Gift("tea"), TimeSpan.Zero),
            Mistake.SendsUnhandled => first.Send(Recipient.Entity("cart", "bob"), new Add("tea")),
            Mistake.StoresIgnored => first.Store(new Add("tea") { User = "ann" }),
            Mistake.SendsIgnored => first.Send(Recipient.Entity("log", "x"), new Add("tea") { User = "ann" }),
            Mistake.SendsToLongId => first.Send<Cart>(new string('x', 257), new Gift("tea")),
            Mistake.SendsToAbsentClass => first.Send<LoudCart>("bob", new Gift("tea")),
            _ => first,
        }).ThenAnswer(_ => new string('x', mistake == Mistake.AnswersTooMuch ? 120_000 : 1));
    }
}

internal sealed class PayingCart : Cart
{
    public PayingCart(Provider provider)
    {
        HandleAsync<Pay, int>(async (_, pay, context) =>
        {
            await provider.CallAsync(pay.Item, context);
            return Put(pay.Item).ThenAnswer(after => after.Items.Count);
        });
        Handle<Weigh, int>((_, weigh) =>
        {
            provider.Block();
            return Put(weigh.Item).ThenAnswer(after => after.Items.Count);
        });
        HandleQuery<Weigh, int>((cart, _) =>
        {
            provider.Block();
            return cart.Items.Count;
        });
        Handle<Stall>((_, _) => Send(Recipient.Entity("cart", "bob"), new Stall()));
        HandleMessage<Stall>((_, _) =>
        {
            provider.Block();
            return NoChanges;
        });
        HandleMessageAsync<Parcel>(async (_, parcel, context) =>
        {
            await provider.CallAsync(parcel.Item, context);
            return Put(parcel.Item);
        });
    }
}

/// <summary>It awaits, but has no services.</summary>
internal sealed class CashCart : Cart
{
    public CashCart() => HandleAsync<Pay, int>(
        (_, pay, _) => Task.FromResult(Put(pay.Item).ThenAnswer(after => after.Items.Count)));
}

internal sealed class BlockingCart : Cart
{
    public BlockingCart(Provider provider) => provider.Block();
}

/// <summary>Its <c>Apply</c> empties the list of each event.</summary>
internal sealed class GreedyCart : Cart
{
    protected override Contents Apply(Contents state, object stored)
    {
        var after = base.Apply(state, stored);
        ((List<string>)((Added)stored).Items).Clear();
        return after;
    }
}

internal class LoudCart : Cart
{
    protected override Contents Apply(Contents state, object stored) => ((Added)stored).Items is ["poison"]
        ? throw new NotSupportedException("No poison.")
        : new(state.Items.AddRange(((Added)stored).Items.Select(item => item.ToUpperInvariant())));
}

internal sealed class LoudCartOfVersion2 : LoudCart
{
    protected override int StateVersion => 2;
}

internal sealed class BlockingLoudCart : LoudCart
{
    public BlockingLoudCart(Provider provider) => provider.Block();
}

internal sealed class GiftCart(Provider provider) : Cart(provider.Gifts);
