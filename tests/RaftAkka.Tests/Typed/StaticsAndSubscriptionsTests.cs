using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>What no copy can keep: the identity of a static instance, and subscriptions.</summary>
public sealed class StaticsAndSubscriptionsTests
{
    [Fact]
    public void Instances_of_static_members_come_back_as_themselves()
    {
        ComesBack(Stage.Packed);
        ComesBack(User.Nobody);
        ComesBack(Coin.All[1]);
        ComesBack(Coin.Of("penny"));
        ComesBack(Coin.Lazy);
        ComesBack(Coin.Late);

        static void ComesBack<T>(T instance)
            where T : class
        {
            Assert.All(AllWays(instance), copy => Assert.Same(instance, copy));
            Assert.All(AllWays(new List<T> { instance }), copy => Assert.Same(instance, copy[0]));
        }
    }

    [Fact]
    public void An_object_that_only_looks_like_a_static_instance_stays_another()
    {
        Assert.All(AllWays(new Stage(1, "packed")), copy => Assert.NotSame(Stage.Packed, copy));
        Assert.All(AllWays(new User { Name = "-" }), copy => Assert.NotSame(User.Nobody, copy));
    }

    [Theory]
    [InlineData("""[{"Id":1,"Name":"packed"}]""")]
    [InlineData("""#2{"$items":[{"Id":"1","Name":"packed"}]}""")]
    public void Data_without_names_gets_the_equal_instance(string stored)
    {
        var bytes = Encoding.UTF8.GetBytes(stored);

        Assert.Same(Stage.Packed, Receive<List<Stage>>(bytes)[0]);
        Assert.Same(Stage.Packed, Restore<List<Stage>>([.. Envelope.Header, .. bytes])[0]);
    }

    // Release 0.2.0 skips a name that ends with a question mark.
    [Fact]
    public void The_name_stands_beside_the_members() => Assert.Equal(
        """#2{"$static?":"Packed","Id":"1","Name":"packed"}""" + "\r\r",
        Encoding.UTF8.GetString(Request(Stage.Packed)).Replace("\"Id?", "\"Id", StringComparison.Ordinal));

    [Fact]
    public void An_instance_of_a_cache_is_refused()
    {
        IsRefused(".Value is a Symbol that a static", () => Sent(new Positional<Symbol>(Symbol.Of("a"))));
        IsRefused("is a Symbol that a static", () => Snapshot(Symbol.Of("b")));
        IsRefused("is a Zone that a static", () => Answered(Zones.All["Berlin"]));
    }

    [Fact]
    public void A_static_instance_that_a_command_changed_is_refused()
    {
        var machine = new Keeper<List<Sentinel>>([Sentinel.Nil]);

        machine.State[0].Visits++;

        IsRefused("[0] is a Sentinel that a static", () => Bytes(((IStateMachine)machine).CaptureSnapshot()));
    }

    [Fact]
    public void A_first_state_in_a_static_field_may_change()
    {
        var machine = new Keeper<Start>(Start.First);

        machine.State.Count = 5;

        var restored = Restore<Start>(Bytes(((IStateMachine)machine).CaptureSnapshot()));
        Assert.NotSame(Start.First, restored);
        Assert.Equal(5, restored.Count);
    }

    [Fact]
    public void A_subscriber_in_the_state_is_refused()
    {
        IsLost("PropertyChanged", quote => quote.WatchLine());
        IsLost("PropertyChanged", quote => quote.WatchSender());
        IsLost("CollectionChanged", quote => quote.WatchNotes());
        IsLost("_sold", quote => quote.WatchSales());

        static void IsLost(string name, Action<Quote> subscribe)
        {
            var machine = new Keeper<Quote>(new Quote());
            subscribe(machine.State);
            IsRefused($"a subscriber of {name}", () => Bytes(((IStateMachine)machine).CaptureSnapshot()));
        }
    }

    [Fact]
    public void An_observer_outside_the_state_is_no_part_of_it()
    {
        var (lines, seen) = (new BindingList<Line> { new() { Amount = 5 } }, 0);
        lines[0].PropertyChanged += (_, _) => seen++;

        Assert.Equal(5, Restored(lines)[0].Amount);
    }

    [Fact]
    public void A_subscription_that_the_constructor_renews_is_kept()
    {
        var restored = Restored(new CountingLine { Amount = 1 });

        restored.Amount = 2;

        Assert.Equal(2, restored.Changes);
    }

    [Fact]
    public void A_generic_subtype_is_refused_with_a_cure_that_works()
    {
        IsRefused("[JsonDerivedType(typeof(Setting<Int64>)", () => Sent<Setting>(new Setting<long>(1)));
        Assert.All(AllWays<Setting>(new Setting<int>(1)), copy => Assert.Equal(new Setting<int>(1), copy));
    }

    [JsonDerivedType(typeof(Setting<int>), "number")]
    private abstract record Setting;

    private sealed record Setting<T>(T Value) : Setting;

    private sealed class Stage(int id, string name)
    {
        public static readonly Stage Packed = new(1, "packed");

        public int Id { get; } = id;

        public string Name { get; } = name;

        public override bool Equals(object? obj) => obj is Stage other && other.Id == Id;

        public override int GetHashCode() => Id;
    }

    private sealed class User
    {
        public static readonly User Nobody = new() { Name = "-" };

        public string Name { get; set; } = "";
    }

    private sealed class Coin(int cents)
    {
        private static readonly Dictionary<string, Coin> ByName = new() { ["penny"] = new(1) };
        private static readonly Lazy<Coin> Deferred = new(() => new(50));

        public static IReadOnlyList<Coin> All { get; } = [new(5), new(10)];

        public static Coin Lazy => Deferred.Value;

        public static Coin Late => field ??= new(100);

        public int Cents { get; } = cents;

        public static Coin Of(string name) => ByName[name];
    }

    private sealed class Symbol(string text)
    {
        private static readonly ConcurrentDictionary<string, Symbol> Known = new();

        public string Text { get; } = text;

        public static Symbol Of(string text) => Known.GetOrAdd(text, one => new(one));
    }

    private sealed class Zone
    {
        internal Zone(string id) => Id = id;

        public string Id { get; }
    }

    private sealed class ZoneCache
    {
        private readonly ConcurrentDictionary<string, Zone> _zones = new();

        public Zone this[string id] => _zones.GetOrAdd(id, one => new(one));
    }

    private static class Zones
    {
        public static ZoneCache All { get; } = new();
    }

    private sealed class Sentinel
    {
        public static readonly Sentinel Nil = new();

        public int Visits { get; set; }
    }

    private sealed class Start
    {
        public static readonly Start First = new();

        public int Count { get; set; }
    }

    private class Line : INotifyPropertyChanged
    {
        public event PropertyChangedEventHandler? PropertyChanged;

        public int Amount
        {
            get;
            set
            {
                field = value;
                PropertyChanged?.Invoke(this, new(nameof(Amount)));
            }
        }
    }

    private sealed class CountingLine : Line
    {
        public CountingLine() => PropertyChanged += (_, _) => Changes++;

        public int Changes { get; private set; }
    }

    private sealed class Quote
    {
        [JsonIgnore]
        private Action? _sold;

        public Line Line { get; } = new();

        public ObservableCollection<string> Notes { get; } = [];

        public int Total { get; private set; }

        public void WatchLine() => Line.PropertyChanged += (_, _) => Total = Line.Amount;

        public void WatchSender() => Line.PropertyChanged += static (line, _) => ((Line)line!).Amount = 0;

        public void WatchNotes() => Notes.CollectionChanged += (_, _) => Total++;

        public void WatchSales() => _sold += () => Total++;
    }
}
