using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class VaryingApplyTests
{
    [Theory]
    [InlineData(typeof(NewId), "Guid.NewGuid")]
    [InlineData(typeof(InheritedNewId), "Guid.NewGuid")]
    [InlineData(typeof(NowInLambda), "DateTime.UtcNow")]
    [InlineData(typeof(NowInInitializer), "DateTimeOffset.Now")]
    [InlineData(typeof(InjectedClock), "TimeProvider.GetUtcNow")]
    [InlineData(typeof(SharedRandom), "Random.Shared")]
    [InlineData(typeof(StaticRandom), "StaticRandom.Dice")]
    [InlineData(typeof(NewRandom), "new Random()")]
    [InlineData(typeof(SecureRandom), "RandomNumberGenerator.GetInt32")]
    public void A_clock_or_a_random_number_is_named(Type aggregate, string source) =>
        Assert.StartsWith(
            $"The Apply of {aggregate.Name} uses {source},", WarningOf(aggregate), StringComparison.Ordinal);

    [Theory]
    [InlineData(typeof(SeededRandom)), InlineData(typeof(Iterating)), InlineData(typeof(NewIdInHandler))]
    public void An_Apply_that_repeats_its_result_gets_no_warning(Type aggregate) =>
        Assert.Null(WarningOf(aggregate));

    private static string? WarningOf(Type aggregate)
    {
        TimeProvider clock = new SimulatedClock(new EventLoop(seed: 1));
        using var services = new ServiceCollection().AddSingleton(clock).BuildServiceProvider();
        return VaryingApply.FindIn(new AggregateType(aggregate, "a", new AggregateOptions("a"), services));
    }

    internal sealed record Line
    {
        public DateTimeOffset At { get; init; } = DateTimeOffset.Now;
    }

    internal class NewId() : Aggregate<Guid>(Guid.Empty)
    {
        protected override Guid Apply(Guid state, object stored) => Guid.NewGuid();
    }

    internal sealed class InheritedNewId : NewId;

    internal sealed class NowInLambda() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) =>
            ((DateTime[])stored).Count(due => due < DateTime.UtcNow);
    }

    internal sealed class NowInInitializer() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => new Line().At.Day;
    }

    internal sealed class InjectedClock(TimeProvider clock) : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => clock.GetUtcNow().Day;
    }

    internal sealed class SharedRandom() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => Random.Shared.Next();
    }

    internal sealed class StaticRandom() : Aggregate<int>(0)
    {
        private static readonly Random Dice = new(1);

        protected override int Apply(int state, object stored) => Dice.Next();
    }

    internal sealed class NewRandom() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => new Random().Next();
    }

    internal sealed class SecureRandom() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => RandomNumberGenerator.GetInt32(6);
    }

    internal sealed class SeededRandom() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => new Random((int)stored).Next();
    }

    // The compiler's class for an iterator reads the id of its thread.
    internal sealed class Iterating() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => Twice(state).Sum();

        private static IEnumerable<int> Twice(int number)
        {
            yield return number;
            yield return number;
        }
    }

    internal sealed class NewIdInHandler : Aggregate<Guid>
    {
        public NewIdInHandler()
            : base(Guid.Empty) => HandleMessage<string>((_, _) => Store(Guid.NewGuid()));

        protected override Guid Apply(Guid state, object stored) => (Guid)stored;
    }
}
