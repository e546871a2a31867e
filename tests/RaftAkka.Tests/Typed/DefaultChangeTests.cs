using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>A new member of a struct gets its default, and a new default changes no stored value.</summary>
public sealed class DefaultChangeTests
{
    [Fact]
    public void A_new_parameter_of_a_struct_gets_its_default()
    {
        Refactoring<Money, WithParameter>.Keeps(new(5), new(5));
        Refactoring<Money, WithOverload>.Keeps(new(5), new(5));
        Refactoring<Money, GetOnly>.Keeps(new(5), new(5));
        Refactoring<Money, Marked>.Keeps(new(5), new(5));
        Refactoring<Money, Parameterless>.Keeps(new(5), new(5));
    }

    [Fact]
    public void A_new_member_of_a_struct_gets_its_initializer()
    {
        Refactoring<Money, WithInitializer>.Keeps(new(5), new(5));
        Refactoring<Money, Mutable>.Keeps(new(5), new() { Amount = 5 });
        Refactoring<Money, WithHiddenField>.KeepsStored(new(5), new(5));
    }

    [Fact]
    public void A_struct_within_a_struct_gets_its_defaults_too() =>
        Refactoring<Price, LaterPrice>.Keeps(new(new(5)), new(new(5)));

    [Fact]
    public void The_constructor_of_a_struct_does_not_change_or_reject_a_stored_value()
    {
        Refactoring<Money, Clamping>.Keeps(new(-5), new(0) { Amount = -5 });
        Refactoring<Money, Checking>.Keeps(new(-5), new(0) { Amount = -5 });
    }

    [Fact]
    public void A_new_member_of_a_struct_without_one_sure_value_is_refused() =>
        Refactoring<Money, WithId>.RefusesStored(new(5));

    [Fact]
    public void A_new_parameter_gets_its_default_although_the_options_omit_values()
    {
        Refactoring<Money, WithParameter>.KeepsStored(new(5), new(5), Codecs.OmittingNulls);
        Refactoring<Money, WithParameter>.KeepsStored(new(5), new(5), Codecs.OmittingDefaults);
    }

    [Fact]
    public void A_changed_default_does_not_change_a_stored_value()
    {
        Refactoring<WithParameter, InDollars>.Keeps(new(5), new(5, "EUR"));
        Refactoring<WithParameter, InDollars>.Keeps(new(5, null), new(5, null));
    }

    [Fact]
    public void A_changed_default_does_not_change_a_value_that_the_options_would_omit()
    {
        Refactoring<AsStruct<Order>, AsStruct<LaterOrder>>.KeepsStored(
            new(new()), new(new(null, 0)), Codecs.OmittingNulls);
        Refactoring<AsStruct<Order>, AsStruct<LaterOrder>>.KeepsStored(
            new(new()), new(new(null, 0)), Codecs.OmittingDefaults);
        Refactoring<WithParameter, InDollars>.KeepsStored(new(5, null), new(5, null), Codecs.OmittingNulls);
    }

    [Fact]
    public void A_changed_default_does_not_change_a_value_that_an_attribute_would_omit() =>
        Refactoring<AsStruct<Sparse>, AsStruct<LaterOrder>>.KeepsStored(new(new()), new(new(null, 0)));

    [Fact]
    public void An_older_application_skips_a_member_that_the_options_would_omit() => Assert.Equal(
        new Later.Removed(), Receive<Later.Removed>(Request(new Order(), Codecs.OmittingDefaults)));

    [Fact]
    public void A_forbidden_null_is_still_accepted_where_the_options_omit_it() => Assert.Equal(
        new Named(null!, default), Sent(new Named(null!, default), Codecs.OmittingDefaults));

    [Fact]
    public void A_struct_that_no_constructor_made_stays_as_it_is()
    {
        Refactoring<WithHiddenField, WithHiddenField>.Keeps(default, default);
        Refactoring<WithParameter, WithParameter>.Keeps(default, default, Codecs.OmittingDefaults);
    }

    [Fact]
    public void A_struct_of_an_earlier_release_gets_the_default_of_a_new_member()
    {
        var stored = """{"Amount":5} """u8.ToArray();

        Assert.Equal(new WithParameter(5), Replayed<WithParameter>(stored));
        Assert.Equal(new WithParameter(5), Restore<WithParameter>([.. Envelope.Header, .. stored]));
        Assert.Equal(new WithHiddenField(5), Restore<WithHiddenField>([.. Envelope.Header, .. stored]));
    }

    // An unchanged program may have stored these bytes with release 0.3.0.
    [Fact]
    public void A_member_that_an_earlier_release_omitted_from_a_struct_stays_zero()
    {
        var stored = """{"Amount":5} """u8.ToArray();

        Assert.Equal(new WithParameter(5, null), Receive<WithParameter>(stored, Codecs.OmittingNulls));
        Assert.Equal(new WithHiddenField { Amount = 5 }, Replayed<WithHiddenField>(stored));
        Assert.Equal(new SparseMoney(5, null), Replayed<SparseMoney>(stored));
    }

    // These bytes are in logs and backups.
    [Fact]
    public void A_value_with_a_struct_ends_with_a_mark_that_older_servers_skip()
    {
        var request = Request(new Money(5));

        Assert.Equal("{\"Amount\":5}\r\r\t ", Encoding.UTF8.GetString(request));
        Assert.Equal(new Money(5), JsonSerializer.Deserialize<Money>(request, OlderServer));
    }

    private readonly record struct Money(decimal Amount);

    private readonly record struct Price(Money Net);

    private readonly record struct LaterPrice(WithParameter Net, int Tax = 19);

    private record struct WithParameter(decimal Amount, string? Currency = "EUR");

    private record struct InDollars(decimal Amount, string? Currency = "USD");

    private record struct SparseMoney(
        decimal Amount,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Currency = "EUR");

    [method: JsonConstructor]
    private record struct Marked(decimal Amount, string Currency = "EUR");

    private record struct Parameterless(decimal Amount, string Currency = "EUR")
    {
        public Parameterless() : this(0)
        {
        }
    }

    private record struct WithOverload(decimal Amount, string Currency)
    {
        public WithOverload(decimal amount) : this(amount, "EUR")
        {
        }
    }

    private readonly struct GetOnly(decimal amount, string currency = "EUR")
    {
        public decimal Amount { get; } = amount;

        public string Currency { get; } = currency;

        public override string ToString() => $"{Amount} {Currency}";
    }

    private readonly record struct WithInitializer(decimal Amount)
    {
        public string Currency { get; init; } = "EUR";

        public decimal Cents { get; } = 100 * Amount;
    }

    private struct Mutable()
    {
        public decimal Amount;
        public string Currency = "EUR";

        public override readonly string ToString() => $"{Amount} {Currency}";
    }

    private readonly record struct WithHiddenField(decimal Amount)
    {
        private readonly int _digits = 2;

        public override string ToString() => $"{Amount} {_digits}";
    }

    private readonly record struct Clamping(decimal Amount, string Currency = "EUR")
    {
        public decimal Amount { get; init; } = Math.Max(0, Amount);
    }

    private readonly record struct Checking(decimal Amount, string Currency = "EUR")
    {
        public decimal Amount { get; init; } =
            Amount >= 0 ? Amount : throw new ArgumentOutOfRangeException(nameof(Amount));
    }

    private readonly record struct WithId(decimal Amount)
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    private sealed record Order(string? Note = null, int Count = 0);

    private sealed record LaterOrder(string? Note = "none", int Count = 1);

    private sealed record Sparse(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Note = null,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Count = 0);

    private sealed record Named(string Name, Marked Price);
}
