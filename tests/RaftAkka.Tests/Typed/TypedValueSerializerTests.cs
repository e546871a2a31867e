using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

/// <summary>One actor system whose typed values are the types within <see cref="Mall"/>.</summary>
public sealed class TypedSystem : IDisposable
{
    private const string Bindings = """
        akka.loglevel = OFF
        akka.actor.serialization-bindings {
          "RaftAkka.Tests.Typed.Mall+IKeepsJson, RaftAkka.Tests" = json
        }
        """;

    public ExtendedActorSystem System { get; } = TimerlessSystem.Create(
        "typed", Within(typeof(Mall)).ToSetup().And(BootstrapSetup.Create().WithConfig(Bindings)));

    public static TypedValueOptions Within(params Type[] owners) =>
        new(owners[0].Assembly) { Includes = type => owners.Contains(type.DeclaringType) };

    public void Dispose() => System.Dispose();
}

[StoredName("Shop")]
internal static class Mall
{
    public enum Size { Small, [JsonStringEnumMemberName("Big")] Large }

    public interface IKeepsJson;

    public abstract record Event;

    public sealed record Placed(int Amount, IReadOnlyList<string> Labels, int Quantity = 1) : Event;

    [StoredName("Shop.Paid")]
    public sealed record Settled(decimal Amount) : Event;

    public sealed record Line(string? Text, Size Size = Size.Small);

    public sealed record Box<T>(T Value);

    public sealed record Legacy(int Amount) : IKeepsJson;

    public sealed class Refused() : Exception("refused");

    public sealed class Seat
    {
        public string Guest { get; set; } = "";
    }

    public sealed class Hall
    {
        public List<Seat> Row { get; set; } = [];

        public IDictionary<string, Seat> ByGuest { get; set; } = new Dictionary<string, Seat>();
    }

    public sealed class Hidden(Size size)
    {
        public Size Reveal() => size;
    }

    public sealed class Touchy
    {
        public Touchy() => throw new InvalidOperationException("Give an amount.");

        public Touchy(int amount) => Amount = amount;

        public int Amount { get; set; }
    }
}

public sealed class TypedValueSerializerTests(TypedSystem typed) : IClassFixture<TypedSystem>
{
    private const int Json = 1;

    private readonly ExtendedActorSystem _system = typed.System;

    public static TheoryData<object, string> Named => new()
    {
        { new Mall.Line("a"), "Shop.Line" },
        { new Mall.Settled(1.50m), "Shop.Paid" },
        { Mall.Size.Large, "Shop.Size" },
        { new Mall.Box<int?>(3), "Shop.Box<Nullable<Int32>>" },
        { new Mall.Box<Mall.Box<Guid>>(new(Guid.AllBitsSet)), "Shop.Box<Shop.Box<Guid>>" },
        { new[] { new Mall.Line("a") }, "Shop.Line[]" },
        { ImmutableList.Create<Mall.Event>(new Mall.Settled(1)), "ImmutableList<Shop.Event>" },
        { new Dictionary<int, Mall.Size[]> { [1] = [Mall.Size.Large] }, "Dictionary<Int32,Shop.Size[]>" },
        { new[] { Mall.Size.Small }.ToFrozenSet(), "FrozenSet<Shop.Size>" },
        { Tuple.Create(1, new Mall.Line("a")), "Tuple<Int32,Shop.Line>" },
        { new List<object> { (short)1, new Mall.Line("a") }, "List<Object>" },
        { new Dictionary<string, object> { ["a"] = Guid.AllBitsSet }, "Dictionary<String,Object>" },
        { (IReadOnlyList<string>)["gift"], "IEnumerable<String>" },
        { DayOfWeek.Monday, "DayOfWeek" },
        { (IReadOnlyList<Mall.Line>)[new("a")], "IEnumerable<Shop.Line>" },
        { Enumerable.Range(1, 2).Select(number => new Mall.Line($"{number}")), "IEnumerable<Shop.Line>" },
    };

    [Theory, MemberData(nameof(Named), DisableDiscoveryEnumeration = true)]
    public void A_value_of_the_application_has_a_name_without_namespace_and_comes_back(
        object value, string name)
    {
        Assert.Equal(name, Serialization.ManifestFor(_system.Serialization.FindSerializerFor(value), value));
        Assert.Equivalent(value, Copy(value), strict: true);
    }

    [Fact]
    public void A_system_without_a_fallback_serializer_keeps_its_own_rules_for_dotnet()
    {
        var config = BootstrapSetup.Create().WithConfig("""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.actor.serialization-bindings { "System.Object" = none }
            """);
        var setup = TypedSystem.Within(typeof(Mall)).ToSetup().And(config);
        using var system = TimerlessSystem.Create("strict", setup);
        var all = system.Serialization;

        Assert.IsType<TypedValueSerializer>(all.FindSerializerForType(typeof(Mall.Line)));
        Assert.Equal(Json, all.FindSerializerForType(typeof(List<int>), "json").Identifier);
        Assert.Throws<SerializationException>(() => all.FindSerializerForType(typeof(List<long>)));
    }

    [Fact]
    public void Other_types_and_bound_types_keep_their_serializer()
    {
        object[] others =
        [
            new object(), new List<AsRecord<int>>(), new Mall.Legacy(1), new Mall.Refused(),
            new Status.Success(new Mall.Line("a")), Akka.Util.Option<Mall.Line>.None, new AsRecord<int>(1),
            new { Line = new Mall.Line("a") },
        ];

        Assert.All(
            others, other => Assert.Equal(Json, _system.Serialization.FindSerializerFor(other).Identifier));
    }

    [Fact]
    public void An_everyday_event_is_ordinary_json() => Assert.Equal(
        """{"Amount":30,"Labels":["gift"],"Quantity" :1}""" + Trips.End,
        TextOf(new Mall.Placed(30, ["gift"])));

    [Fact]
    public void A_new_member_gets_its_default_in_an_old_event() =>
        Assert.Equal(
            1, Read<Mall.Placed>("""{"Amount":30,"Labels":[]}""" + Trips.End, "Shop.Placed").Quantity);

    [Fact]
    public void A_renamed_subtype_and_enum_value_keep_their_names_within_other_values()
    {
        Assert.Contains("\"$type\":\"Paid\"", TextOf(new Mall.Box<Mall.Event>(new Mall.Settled(1))));
        Assert.Contains("\"Big\"", TextOf(new Mall.Line("a", Mall.Size.Large)));
        Assert.Contains("\"Big\"", TextOf(new Mall.Hidden(Mall.Size.Large)));
        Assert.Equal(Mall.Size.Large, Copy(new Mall.Hidden(Mall.Size.Large)).Reveal());
    }

    [Fact]
    public void A_snapshot_keeps_shared_objects_and_the_class_of_a_dictionary()
    {
        var seat = new Mall.Seat { Guest = "ann" };
        _ = Copy(new Mall.Hall { Row = [seat] });

        var shared = Copy(new Mall.Hall { Row = [seat], ByGuest = { ["ann"] = seat } });
        var sorted = Copy(new Mall.Hall { ByGuest = new SortedDictionary<string, Mall.Seat>() });

        Assert.Same(shared.Row[0], shared.ByGuest["ann"]);
        Assert.IsType<SortedDictionary<string, Mall.Seat>>(sorted.ByGuest);
    }

    [Fact]
    public void A_null_comes_back_also_where_the_type_forbids_it() =>
        Assert.Null(Copy(new Mall.Placed(1, null!)).Labels);

    [Fact]
    public void A_class_whose_constructor_rejects_the_reader_comes_back() =>
        Assert.Equal([1, 2], [Copy(new Mall.Touchy(1)).Amount, Copy(new Mall.Touchy(2)).Amount]);

    [Fact]
    public void References_to_actors_come_back()
    {
        var actor = _system.ActorOf(Props.Empty);
        var value = new Mall.Box<(IActorRef, ActorPath, Address, IActorRef, IActorRef?)>(
            (actor, actor.Path, new Address("akka.tcp", "shop", "host", 1), ActorRefs.Nobody, null));

        Assert.Equal(value, Copy(value));
        Assert.Equal(1, Copy(new Mall.Box<Dictionary<IActorRef, int>>(new() { [actor] = 1 })).Value[actor]);
    }

    [Fact]
    public async Task A_reference_to_a_stopped_actor_keeps_its_path()
    {
        var actor = _system.ActorOf(Props.Empty);
        await actor.GracefulStop(Patience.Limit);

        Assert.Equal(actor.Path, Copy(new Mall.Box<HashSet<IActorRef>>([actor])).Value.Single().Path);
    }

    [Fact]
    public void An_envelope_brings_back_the_type_of_its_message()
    {
        object[] messages =
            [new Mall.Line("\"ä\""), 5L, "text", Mall.Size.Large, new Mall.Box<object>(1m)];

        Assert.All(messages, message => Assert.Equal(message, Copy(new Mall.Box<object>(message)).Value));
        Assert.IsType<Mall.Hidden>(Copy(new Mall.Box<object>(new Mall.Hidden(Mall.Size.Small))).Value);
    }

    [Fact]
    public void A_scalar_in_an_envelope_keeps_all_its_digits()
    {
        var time = new DateTime(1L << 59);
        object[] scalars =
        [
            1.50m, -0.0, float.NaN, ulong.MaxValue, Int128.MinValue, (Half)0.1, '"', "007", true, time,
            time.ToLocalTime(), time.ToUniversalTime(), new DateTimeOffset(time, TimeSpan.FromHours(2)),
            DateOnly.MaxValue, TimeOnly.MaxValue, TimeSpan.MinValue,
        ];

        Assert.All(scalars, scalar => Assert.True(
            Scalar.Of(scalar.GetType())!.AreSame(scalar, Copy(new Mall.Box<object>(scalar)).Value)));
    }

    [Fact]
    public void An_envelope_brings_back_a_text_that_was_cut_within_an_emoji()
    {
        object[] halves = ["a😀"[..2], "😀"[0]];

        Assert.All(halves, half => Assert.Equal(half, Copy(new Mall.Box<object>(half)).Value));
    }

    [Fact]
    public void A_value_that_would_not_come_back_is_refused_by_its_member()
    {
        var cycle = new List<object>();
        cycle.Add(cycle);

        IsRefused("Box<Object>.Value holds a Random", () => Copy(new Mall.Box<object>(new Random(1))));
        IsRefused("members of type object", () => Copy(new Mall.Box<object>(cycle)));
        IsRefused("System.Random has no stored name", () => Copy(new Mall.Box<Random>(new(1))));
        IsRefused(
            "is a Stranger<Int32>, which is no known subtype",
            () => Copy(new Mall.Box<Mall.Event>(new Stranger<int>())));
    }

    [Theory]
    [InlineData("Shop.Gone", "{}", "no type with the stored name 'Shop.Gone'")]
    [InlineData("System.Diagnostics.Process, System", "{}", "no type with the stored name")]
    [InlineData("Shop.Box<", "{}", "no type with the stored name")]
    [InlineData("Nullable<Shop.Line>", "{}", "no type with the stored name")]
    [InlineData("Shop.Line", """{"Text":"a","Color":"red"}""", "Line has no member 'Color'")]
    [InlineData("Shop.Line", """{"Text":"a","Size":"Huge"}""", "Line.Size")]
    [InlineData("Shop.Line", "null", "The bytes hold null")]
    [InlineData("Shop.Line", "{", "cannot hold the stored 'Shop.Line'")]
    [InlineData("Shop.Box<Int32>", """{"Value":"007"}""", "is no Int32")]
    [InlineData("Shop.Box<Int64[]>", """{"Value":[1,"-007"]}""", "is no Int64")]
    [InlineData("Shop.Box<Double>", """{"Value":"007"}""", "is no Double")]
    [InlineData("Dictionary<Int32,Int32>", """{"007":1}""", "is no Int32")]
    [InlineData("Shop.Box<Object>", """{"Value":1}""", "has no type")]
    [InlineData("Shop.Box<Object>", """{"Value":{"$type":"Int32","$text":"1.5"}}""", "is no Int32")]
    [InlineData("Shop.Box<Object>", """{"Value":{"$type":"Shop.Line","$text":""}}""", "is no Shop.Line")]
    [InlineData("Shop.Box<Object>", """{"Value":{"$type":"Int32","$text":"1","a":1}}""", "EndObject")]
    public void Bytes_that_no_present_class_holds_are_refused(string manifest, string json, string named) =>
        IsRefused(named, () => Read<object>(json + Trips.End, manifest));

    [Fact]
    public void What_the_json_of_akka_stored_reads_also_after_a_rename()
    {
        const string Old = """
            {"$type":"System.Collections.Generic.List`1[[Old.Shop+Event, Old]], System.Private.CoreLib",
             "$values":[{"$type":"Old.Shop+Paid, Old","Amount":{"$":"M1.5"}}]}
            """;
        var line = new Mall.Line("a", Mall.Size.Large);
        var stored = _system.Serialization.FindSerializerForType(typeof(object)).ToBinary(line);

        Assert.Equal(line, _system.Serialization.Deserialize(stored, Json, ""));
        Assert.Equal(
            new List<Mall.Event> { new Mall.Settled(1.5m) },
            _system.Serialization.Deserialize(Encoding.UTF8.GetBytes(Old), Json, ""));
    }

    [Fact]
    public void The_json_of_a_moved_class_is_not_read_as_a_namesake_that_has_kept_the_stored_name()
    {
        const string Moved = "Customers.TypedValueSerializerTests+Namesakes+Created";
        Type[] both = [typeof(Namesakes.Created), typeof(Namesakes.OfOrder)];

        Assert.Equal(typeof(Namesakes.OfOrder), NamesOf([typeof(Namesakes.OfOrder)]).FindRenamed(Moved));
        Assert.Null(NamesOf(both).FindRenamed(Moved));

        static ValueNames NamesOf(Type[] types) => new(new(types[0].Assembly) { Includes = types.Contains });
    }

    [Fact]
    public void Two_types_with_one_name_are_refused_at_the_start()
    {
        var refusal = Assert.Throws<InvalidOperationException>(
            TypedSystem.Within(typeof(Mall), typeof(Twins)).ToSetup);

        Assert.Contains("'Shop.Line' is", refusal.Message);
        Assert.Contains(typeof(Mall.Line).FullName!, refusal.Message);
        Assert.Contains(typeof(Twins.Row).FullName!, refusal.Message);
    }

    [Fact]
    public void A_name_that_a_manifest_cannot_hold_is_refused_at_the_start() => Assert.Contains(
        "has the stored name 'a,b'",
        Assert.Throws<InvalidOperationException>(TypedSystem.Within(typeof(Misnamed)).ToSetup).Message);

    [Fact]
    public void A_subtype_that_its_base_names_has_that_name_as_an_event() => Assert.Equal(
        "Listed.Opened", new ValueNames(TypedSystem.Within(typeof(Listed))).Of(typeof(Listed.Begun))!.Name);

    private static void IsRefused(string named, Func<object> trip) =>
        Assert.Contains(named, Assert.Throws<SerializationException>(trip).Message);

    private string TextOf(object value) => Encoding.UTF8.GetString(_system.Serialization.Serialize(value));

    private T Read<T>(string text, string manifest) =>
        (T)_system.Serialization.Deserialize(Encoding.UTF8.GetBytes(text), TypedValueSerializer.Id, manifest);

    private T Copy<T>(T value)
        where T : notnull =>
        Read<T>(
            TextOf(value), Serialization.ManifestFor(_system.Serialization.FindSerializerFor(value), value));

    private sealed record Stranger<T> : Mall.Event;

    private static class Twins
    {
        [StoredName("Shop.Line")]
        public sealed record Row;
    }

    private static class Namesakes
    {
        [StoredName("CustomerCreated")]
        public sealed record Created;

        [StoredName("TypedValueSerializerTests.Namesakes.Created")]
        public sealed record OfOrder;
    }

    private static class Misnamed
    {
        [StoredName("a,b")]
        public sealed record Pair;
    }

    [StoredName("Listed")]
    private static class Listed
    {
        [JsonDerivedType(typeof(Begun), "Opened")]
        public abstract record Step;

        public sealed record Begun : Step;
    }
}
