using System.Collections.Immutable;
using System.Text;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.StateMachineTests;

namespace RaftAkka.Tests.Typed;

/// <summary>Snapshots that the codec makes of the state, while commands continue to change it.</summary>
public sealed class StateSnapshotTests
{
    [Fact]
    public void A_snapshot_of_a_mutable_state_has_no_command_that_follows_the_capture() =>
        KeepsItsMoment(new Counter<Tally>(new Tally(), (tally, name) =>
        {
            tally.Counts[name] = tally.Counts.GetValueOrDefault(name) + 1;
            return tally;
        }), new Counter<Tally>(new Tally(), (tally, _) => tally));

    [Fact]
    public void A_snapshot_of_an_immutable_state_has_no_command_that_follows_the_capture() =>
        KeepsItsMoment(
            new Counter<Sums>(new Sums(ImmutableDictionary<string, int>.Empty), (sums, name) =>
                new Sums(sums.Counts.SetItem(name, sums.Counts.GetValueOrDefault(name) + 1))),
            new Counter<Sums>(new Sums(ImmutableDictionary<string, int>.Empty), (sums, _) => sums));

    // So a server can continue a snapshot with another sender. Hash codes of strings differ between processes.
    [Fact]
    public void Equal_states_have_equal_bytes_however_they_came_about()
    {
        string[] names = [.. Enumerable.Range(0, 50).Select(i => $"name {i}")];

        var forwards = Snapshot(Filled(names));
        var backwards = Snapshot(Filled([.. names.Reverse()]));

        Assert.Equal(forwards, backwards);
        Assert.StartsWith("""{"Counts":{"name 0":1,"name 1":1,"name 10":1""", forwards[2..], StringComparison.Ordinal);
        Assert.Contains("""
            "Seen":["name 0","name 1","name 10"
            """, forwards, StringComparison.Ordinal);

        static Counter<Tally> Filled(string[] names)
        {
            var machine = new Counter<Tally>(new Tally(), (tally, name) =>
            {
                tally.Counts[name] = 1;
                tally.Seen.Add(name);
                return tally;
            });
            Array.ForEach(names, name => Apply<Count, int>(machine, new Count(name)));
            return machine;
        }
    }

    [Theory]
    [InlineData(typeof(Dictionary<string, object>), "of type object")]
    [InlineData(typeof(List<(int, Random)>), "[].Item2 has the type Random")]
    [InlineData(typeof(Queue<Func<int>>), "[] has the type Func<Int32>")]
    [InlineData(typeof(System.Collections.ArrayList), "has the type ArrayList")]
    public void A_state_that_a_snapshot_would_lose_is_refused_at_the_start(Type state, string named)
    {
        var refused = Assert.Throws<NotSupportedException>(() => JsonStateMachineCodec.Default.CheckState(state));

        Assert.Contains(named, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_comparer_that_a_snapshot_would_lose_is_refused_at_the_start()
    {
        var tally = new Tally { Counts = new(EqualityComparer<string>.Create((a, b) => a == b, _ => 0)) };

        Assert.Throws<NotSupportedException>(() => new Counter<Tally>(tally, (same, _) => same));
    }

    [Fact]
    public void Initial_values_of_a_new_state_do_not_return_after_a_restore()
    {
        IStateMachine machine = new Counter<News>(new News(), (news, name) =>
        {
            news.Parts.Remove("weather");
            news.Readers.Remove("nobody");
            news.Readers.Add(name);
            return news;
        });
        Apply<Count, int>(machine, new Count("ann"));
        var before = Snapshot(machine);

        var restored = new Counter<News>(new News(), (news, _) => news);
        ((IStateMachine)restored).Restore(new MemoryStream(Encoding.Latin1.GetBytes(before)));

        Assert.Equal(before, Snapshot(restored));
        Assert.Equal(["sports"], restored.State.Parts);
        Assert.Equal(["ann"], restored.State.Readers);
    }

    [Theory]
    [InlineData(typeof(int), true)]
    [InlineData(typeof(Sums), true)]
    [InlineData(typeof(ImmutableList<(string, decimal?)>), true)]
    [InlineData(typeof(Shape), true)]
    [InlineData(typeof(Tally), false)]
    [InlineData(typeof(ImmutableList<Tally>), false)]
    [InlineData(typeof(ImmutableList<int[]>), false)]
    [InlineData(typeof(ImmutableList<int>.Builder), false)]
    [InlineData(typeof(IReadOnlyList<int>), false)]
    [InlineData(typeof(Spoiled), false)]
    public void Only_what_never_changes_is_captured_by_reference(Type state, bool isImmutable) =>
        Assert.Equal(isImmutable, Immutability.IsImmutable(state));

    [Fact]
    public void A_snapshot_of_another_machine_or_of_a_newer_one_is_refused()
    {
        IStateMachine machine = new Counter<Tally>(new Tally(), (tally, _) => tally);

        Assert.Throws<InvalidDataException>(() => machine.Restore(new MemoryStream([1, 2, 3])));
        Assert.Throws<InvalidDataException>(() => machine.Restore(new MemoryStream([0xF9])));
        var newer = Assert.Throws<InvalidDataException>(() => machine.Restore(
            new MemoryStream([0xF9, 1, .. """{"Counts":{},"Seen":[],"Limit":5}"""u8])));
        Assert.Contains("upgrade this server", newer.Message, StringComparison.Ordinal);
    }

    private static void KeepsItsMoment(IStateMachine machine, IStateMachine other)
    {
        Apply<Count, int>(machine, new Count("ann"));
        using var captured = machine.CaptureSnapshot();
        Apply<Count, int>(machine, new Count("ann"));
        Apply<Count, int>(machine, new Count("bea"));

        var bytes = new MemoryStream();
        captured.WriteTo(bytes);
        bytes.Position = 0;
        other.Restore(bytes);

        Assert.Equal("""{"Counts":{"ann":1}""", Snapshot(other)[2..].Split(",\"Seen")[0].TrimEnd('}', '\r', ' ') + "}");
    }

    private static string Snapshot(IStateMachine machine)
    {
        var bytes = new MemoryStream();
        using var captured = machine.CaptureSnapshot();
        captured.WriteTo(bytes);
        return Encoding.Latin1.GetString(bytes.ToArray());
    }

    private sealed record Count(string Name);

    private sealed record Sums(ImmutableDictionary<string, int> Counts);

    private sealed class Tally
    {
        public Dictionary<string, int> Counts { get; init; } = [];
        public HashSet<string> Seen { get; } = [];
    }

    private sealed class News
    {
        public List<string> Parts { get; set; } = ["sports", "weather"];
        public HashSet<string> Readers { get; } = ["nobody"];
    }

    private abstract record Shape;
    private sealed record Square(int Width) : Shape;
    private sealed record Group(ImmutableArray<Shape> Parts) : Shape;
    private sealed record Spoiled(Shape Shape, List<int> Sizes);

    private sealed class Counter<TState>(TState initial, Func<TState, string, TState> count)
        : StateMachine<TState, Count, int>(initial)
        where TState : notnull
    {
        public override int Apply(Count command, CommandContext context)
        {
            State = count(State, command.Name);
            return 0;
        }
    }
}
