using System.Reflection;
using System.Reflection.Emit;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Util.Internal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.TestKit.Engine;
using RaftAkka.Typed;
using RaftAkka.Typed.Code;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class ReplayCheckTests
{
    private static readonly VirtualInstance Instance = new(
        type => type.DeclaringType == typeof(ReplayCheckTests)
            || type.DeclaringType == typeof(ChangedFieldsTests));

    [Theory]
    [InlineData(typeof(NewId), "Guid.NewGuid")]
    [InlineData(typeof(InheritedNewId), "Guid.NewGuid")]
    [InlineData(typeof(NowInLambda), "DateTime.UtcNow")]
    [InlineData(typeof(NowInInitializer), "DateTimeOffset.Now")]
    [InlineData(typeof(InjectedClock), "TimeProvider.GetUtcNow")]
    [InlineData(typeof(SharedRandom), "Random.Shared")]
    [InlineData(typeof(StaticRandom), "StaticRandom.Dice")]
    [InlineData(typeof(NewRandom), @"new Random\(\)")]
    [InlineData(typeof(SecureRandom), "RandomNumberGenerator.GetInt32")]
    [InlineData(typeof(SetInOtherBranch), "DateTimeOffset.Now")]
    [InlineData(typeof(NowInOverride), "DateTime.Today")]
    public void A_clock_or_a_random_number_stops_the_start(Type aggregate, string source) => Assert.Matches(
        $@"^{aggregate.Name} is not deterministic: .+ uses {source}.*\[AllowNonDeterministic\]",
        RefusalOf(aggregate));

    [Theory]
    [InlineData(typeof(SeededRandom)), InlineData(typeof(Iterating)), InlineData(typeof(NewIdInHandler))]
    [InlineData(typeof(OverwrittenInitializer)), InlineData(typeof(Logging)), InlineData(typeof(Overriding))]
    [InlineData(typeof(OverwrittenLater)), InlineData(typeof(OverwrittenByConstructor))]
    public void An_Apply_that_repeats_its_result_starts(Type aggregate) => Assert.Null(RefusalOf(aggregate));

    [Theory, InlineData(typeof(MarkedMethod)), InlineData(typeof(MarkedClass))]
    [InlineData(typeof(MarkedInitializer))]
    public void The_attribute_lets_it_start(Type aggregate) => Assert.Null(RefusalOf(aggregate));

    [Fact]
    public void The_private_fields_of_a_state_count_in_every_assembly_of_the_typed_values()
    {
        // Akka's assembly stands for a domain project.
        var typed = new TypedValueOptions(typeof(Counted).Assembly, typeof(AtomicCounter).Assembly)
        {
            Includes = type => type == typeof(Counted),
        };
        using var system = TimerlessSystem.Create(
            "domain", typed.ToSetup().And(BootstrapSetup.Create().WithConfig("akka.loglevel=OFF")));

        Assert.Null(RefusalOf(typeof(Counting)));
        Assert.Matches(@"Counted\.Calls\._value can be set", RefusalOf(typeof(Counting), new(system)));
    }

    [Fact]
    public void A_referenced_project_belongs_to_the_application_and_no_package_does()
    {
        Assert.True(ApplicationBuild.IsProject(Assembly.Load("Shop")));
        Assert.False(ApplicationBuild.IsProject(typeof(AtomicCounter).Assembly));
        Assert.False(ApplicationBuild.IsProject(typeof(Aggregate).Assembly));
    }

    [Fact]
    public void A_record_of_FSharp_is_immutable_unless_a_member_is_mutable()
    {
        ImmutableState.Require(typeof(Counting), RecordOfFSharp(FieldAttributes.Assembly), []);

        Assert.Throws<InvalidOperationException>(
            () => ImmutableState.Require(typeof(Counting), RecordOfFSharp(FieldAttributes.Public), []));

        // F# makes only the field of a mutable member public.
        static Type RecordOfFSharp(FieldAttributes access)
        {
            var record = AssemblyBuilder.DefineDynamicAssembly(new("Domain"), AssemblyBuilderAccess.Run)
                .DefineDynamicModule("Domain").DefineType("Stock", TypeAttributes.Sealed);
            record.DefineField("Count@", typeof(int), access);
            return record.CreateType();
        }
    }

    internal static string? RefusalOf(Type aggregate, InputValues? values = null)
    {
        TimeProvider clock = new SimulatedClock(new EventLoop(seed: 1));
        using var services = new ServiceCollection().AddSingleton(clock).AddSingleton(new List<string>())
            .BuildServiceProvider();
        return Record.Exception(() => (values ?? Instance.Values).RequireTypesOf(
            new AggregateType(aggregate, "a", new AggregateOptions("a"), services)))?.Message;
    }

    internal sealed record Counted(AtomicCounter? Calls);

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

    internal abstract class Dispatching() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => When(stored);

        protected virtual int When(object stored) => DateTime.UtcNow.Day;
    }

    internal sealed class NowInOverride : Dispatching
    {
        protected override int When(object stored) => DateTime.Today.Day;
    }

    internal sealed class Overriding : Dispatching
    {
        protected override int When(object stored) => 1;
    }

    internal sealed class OverwrittenInitializer() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) =>
            new Line { At = (DateTimeOffset)stored }.At.Day;
    }

    internal class Row
    {
        public int Count { get; set; }

        public DateTimeOffset At { get; set; } = DateTimeOffset.Now;

        [AllowNonDeterministic]
        public Guid TraceId { get; } = Guid.NewGuid();
    }

    internal sealed class DatedRow : Row
    {
        public DatedRow(DateTimeOffset at) => At = at;
    }

    internal sealed class SetInOtherBranch() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored)
        {
            if (stored is not Row row) row = new Row { Count = 1 };
            else row.At = default;
            return row.At.Day;
        }
    }

    internal sealed class OverwrittenLater() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored)
        {
            var row = stored as Row ?? new Row { Count = state switch { 0 => 1, 1 => 5, _ => 2 } };
            if (state > 0) row.Count++;
            row.At = default;
            return row.Count;
        }
    }

    internal sealed class OverwrittenByConstructor() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => new DatedRow(default).At.Day;
    }

    internal sealed class MarkedInitializer() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored) => new Row { At = default }.Count;
    }

    // Both a library and the application's own logger read the clock.
    internal sealed class Logging() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored)
        {
            new OwnLogger().Log(LogLevel.Debug, default, stored, null, (_, _) => "");
            _ = new Akka.Event.Info("apply", typeof(Logging), stored);
            return state;
        }
    }

    internal sealed class OwnLogger : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => GC.KeepAlive(DateTime.UtcNow);
    }

    internal sealed class MarkedMethod() : Aggregate<int>(0)
    {
        protected override int Apply(int state, object stored)
        {
            Trace();
            return state;
        }

        [AllowNonDeterministic]
        private static void Trace() => GC.KeepAlive(new Line());
    }

    [AllowNonDeterministic]
    internal sealed class MarkedClass : NewId;

    internal sealed class Counting() : Aggregate<Counted>(new(Calls: null))
    {
        protected override Counted Apply(Counted state, object stored) => state;
    }
}
