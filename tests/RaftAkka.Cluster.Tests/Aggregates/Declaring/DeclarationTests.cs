using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class DeclarationTests
{
    [Theory]
    [InlineData(typeof(List<int>), "Value is a List<Int32>")]
    [InlineData(typeof(IList<int>), "Value is a IList<Int32>")]
    [InlineData(typeof(IEnumerable<int>), "Value is a IEnumerable<Int32>")]
    [InlineData(typeof(byte[]), "Value is a Byte[]")]
    [InlineData(typeof(object), "Value is a Object")]
    [InlineData(typeof(Random), "Value is a Random")]
    [InlineData(typeof(ImmutableList<int>.Builder), "Value is a Builder")]
    [InlineData(typeof((int, List<int>)), "is a List<Int32>")]
    [InlineData(typeof(IReadOnlyList<Settable>), "Value[].Count can be set")]
    [InlineData(typeof(Base), "Settable.Count can be set")]
    [InlineData(typeof(Ignoring), "Value.Count has [JsonIgnore]")]
    public void A_mutable_state_is_refused_by_its_member(Type member, string fault) => Assert.Contains(
        fault, Assert.Throws<InvalidOperationException>(() => TypeWith(member)).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(typeof(IReadOnlyDictionary<string, ImmutableArray<decimal>>))]
    [InlineData(typeof(ImmutableSortedDictionary<Guid, (DateTimeOffset?, Uri, DayOfWeek)>))]
    [InlineData(typeof(IImmutableSet<Tree>))]
    [InlineData(typeof(ReadOnlyMemory<byte>))]
    public void An_immutable_state_passes(Type member) =>
        Assert.Equal([member], TypeWith(member).State.GenericTypeArguments);

    [Fact]
    public void An_initial_state_must_be_a_typed_value_that_never_varies()
    {
        using var instance = new VirtualInstance(type => type == typeof(Holder<>));

        var varying = Assert.Throws<InvalidOperationException>(
            () => instance.Values.RequireTypesOf(TypeOf(typeof(Invitation))));
        var unnamed = Assert.Throws<InvalidOperationException>(
            () => instance.Values.RequireTypesOf(TypeWith(typeof(Tree))));

        Assert.Contains("Value each time", varying.Message, StringComparison.Ordinal);
        Assert.Contains("no typed value", unnamed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("user", 30, "the same name")]
    [InlineData("a/b", 30, "The name is 'a/b'")]
    [InlineData("email", 0, "Shards is 0")]
    public void Mistakes_in_the_options_are_named(string name, int shards, string mistake)
    {
        var services = new ServiceCollection().AddAggregate<Holding<int>>("user");

        var refusal = Assert.Throws<RaftConfigurationException>(
            () => services.AddAggregate<Invitation>(name, options => options.Shards = shards));

        Assert.Contains(mistake, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_classes_cannot_have_one_prefix()
    {
        var services = new ServiceCollection().AddAggregate<Holding<int>>("user");

        var refusal = Assert.Throws<RaftConfigurationException>(
            () => services.AddAggregate<Invitation>("email", options => options.IdPrefix = "user-"));

        Assert.Contains("could share their events", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_unit_test_fires_a_reminder_and_sees_a_refusal()
    {
        var test = new AggregateTest<int>(() => new Alarm()).Given("rung");
        await test.ExecuteAsync(new Wind());
        var due = test.Now.AddHours(8);
        Assert.Equal(("ring", due), test.Reminders["morning"]);

        await test.FireReminderAsync("morning");

        Assert.Equal((2, due, 0), (test.State, test.Now, test.Reminders.Count));
        Assert.Equal(["rung"], test.Events);
        var refusal = await Assert.ThrowsAsync<AggregateCallException>(() => test.ExecuteAsync(new Wind()));
        Assert.Equal(("worn", 0), (refusal.Code, test.Events.Count));
    }

    [Fact]
    public async Task A_unit_test_counts_the_attempts_of_a_message_until_it_is_handled()
    {
        var test = new AggregateTest<int>(() => new ThirdTimeLucky());

        foreach (var _ in (string[])["first message", "an equal one"])
        {
            await Assert.ThrowsAsync<IOException>(() => test.DeliverAsync("charge"));
            await Assert.ThrowsAsync<IOException>(() => test.DeliverAsync("charge"));
            await test.DeliverAsync("charge");

            Assert.Equal([3], test.Events);
        }
    }

    private static AggregateType TypeWith(Type member)
    {
        var type = TypeOf(typeof(Holding<>).MakeGenericType(member));
        ReplayCheck.Require(type, application: []);
        return type;
    }

    private static AggregateType TypeOf(Type aggregate) =>
        new(aggregate, "a", new AggregateOptions("a"), new ServiceCollection().BuildServiceProvider());

    internal sealed class ThirdTimeLucky : Aggregate<int>
    {
        public ThirdTimeLucky()
            : base(0) => HandleMessage<string>((_, _, context) =>
                context.Attempt < 3 ? throw new IOException("Down.") : Store(context.Attempt));

        protected override int Apply(int state, object stored) => state;
    }

    internal sealed record Holder<T>(T? Value);

    internal sealed record Tree(IReadOnlyList<Tree> Children)
    {
        public int Size { get; init; }
    }

    internal abstract record Base;

    internal sealed record Settable : Base
    {
        public int Count { get; private set; }
    }

    internal sealed record Ignoring([property: JsonIgnore] int Count);

    internal sealed record Wind : ICommand;

    internal sealed class Holding<T>() : Aggregate<Holder<T>>(new(Value: default))
    {
        protected override Holder<T> Apply(Holder<T> state, object stored) => state;
    }

    internal sealed class Invitation() : Aggregate<Holder<Guid>>(new(Guid.NewGuid()))
    {
        protected override Holder<Guid> Apply(Holder<Guid> state, object stored) => state;
    }

    internal sealed class Alarm : Aggregate<int>
    {
        public Alarm()
            : base(0)
        {
            Handle<Wind>((rings, _) => rings < 2
                ? ScheduleReminder("morning", "ring", TimeSpan.FromHours(8))
                : Refuse("worn", "The spring is worn."));
            HandleMessage<string>((_, _) => Store("rung"));
        }

        protected override int Apply(int state, object stored) => state + 1;
    }
}
