using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>
/// What belongs to a value besides its members: identity, comparers, converters and codecs.
/// </summary>
public sealed class ExactValueTests
{
    [Fact]
    public void An_object_in_two_collections_of_a_state_stays_one()
    {
        var seat = new Settable<string> { Value = "ann" };

        var (list, map) = Restored((new[] { seat }, new Dictionary<int, Settable<string>> { [7] = seat }));

        Assert.Same(list[0], map[7]);
    }

    [Fact]
    public void A_restored_read_only_view_still_shows_its_list() =>
        Assert.Equal([1, 2], Restored(new ReadOnlyView<int>().With(1)).With(2).Items);

    [Fact]
    public void A_state_may_be_deeper_than_the_stack_but_a_command_may_not()
    {
        var chain =
            Enumerable.Range(1, 20_000).Aggregate(new Link(0, null), (next, at) => new Link(at, next));
        var bytes = new MemoryStream();

        Codec.WriteState(bytes, chain, typeof(Link));

        Assert.Equal(19_999, Restore<Link>([.. Envelope.Header, .. bytes.ToArray()]).Next!.Number);
        IsRefused("deeper than 256", () => Request(chain));
    }

    [Fact]
    public void A_static_instance_comes_back_as_itself() =>
        Assert.All(
            AllWays(new Positional<Status>(Status.Paid)), copy => Assert.Same(Status.Paid, copy.Value));

    [Fact]
    public void A_set_keeps_the_comparer_class_of_the_application()
    {
        var set = new Positional<SortedSet<int>>(new(new Descending()) { 1, 2 });

        Assert.All(AllWays(set), copy => Assert.IsType<Descending>(copy.Value.Comparer));
    }

    [Fact]
    public void A_first_state_that_sorts_by_culture_is_refused() =>
        IsRefused(".Value sorts strings", () => Snapshot(new Positional<SortedSet<string>>([])));

    [Fact]
    public void An_unset_immutable_array_stays_unset() =>
        Assert.All(AllWays(new Settable<ImmutableArray<int>>()), copy => Assert.True(copy.Value.IsDefault));

    // Decoded by the sender, the command looks right. Each server would run the initializer for itself.
    [Fact]
    public void A_value_from_the_surroundings_of_the_sender_travels_with_the_command()
    {
        Stamped.Host = "client";
        var request = Request(new Stamped());
        Stamped.Host = "server";

        Assert.Equal("client", Receive<Stamped>(request).From);
    }

    [Fact]
    public void A_snapshot_does_not_change_a_static_table() => Assert.Equal([1], Restored(new Menu()).Prices);

    [Fact]
    public void A_value_comparer_is_refused() => IsRefused(
        "ValueComparer",
        () => Sent(ImmutableDictionary.Create<int, string>(null, StringComparer.OrdinalIgnoreCase)));

    // Decoding it would show that plain JSON loses the value.
    [Fact]
    public void A_request_that_no_server_takes_is_not_decoded() =>
        Assert.Equal((byte)'{', Request(PrivateSetter<string>.Of(new('a', 3_000_000)))[0]);

    [Fact]
    public void A_lazy_result_runs_once()
    {
        HashSet<int> free = [1, 2];

        Assert.Equal([1, 2], Answered(Enumerable.Range(1, 3).Where(free.Remove)));
    }

    [Fact]
    public void An_object_member_is_refused_in_a_command_and_is_JSON_in_a_reply()
    {
        IsRefused(".Value is of type object", () => Sent(new Positional<object>(5)));

        var reply = Answered(new Positional<object>(5));
        Assert.Equal(5, Assert.IsType<JsonElement>(Sent(reply).Value).GetInt32());
    }

    [Fact]
    public void A_private_object_is_refused_in_a_reply()
    {
        IsRefused(".hidden is of type object", () => Answered(new PrimaryConstructor<object>(5)));
        IsRefused(".hidden[] is of type object", () => Answered(new PrimaryConstructor<object[]>([5])));
        Assert.IsType<JsonElement>(Answered(PrivateSetter<object>.Of(5)).Value);
    }

    [Fact]
    public void A_converter_is_used_in_both_formats_and_must_not_lose_data()
    {
        var codec = new JsonStateMachineCodec(new() { Converters = { new WholeEuros() } });

        Assert.All(AllWays(PrivateSetter<decimal>.Of(5), codec), copy => Assert.Equal(5, copy.Value));
        IsRefused(".Value comes back with another value", () => Sent(new Positional<decimal>(5.5m), codec));
        IsRefused(".Value comes back with another value", () => Sent(new Price(5.5m)));
        Assert.All(AllWays(new Price(null)), copy => Assert.Null(copy.Value));
        Assert.All(AllWays(new Price(5)), copy => Assert.Equal(5, copy.Value));
    }

    [Fact]
    public void The_codec_of_the_application_is_checked_too()
    {
        var (codec, lossy) = (new BareCodec(), PrivateSetter<int>.Of(5));

        Assert.All(AllWays(new Settable<int> { Value = 5 }, codec), copy => Assert.Equal(5, copy.Value));
        IsRefused(".Value", () => Sent(lossy, codec));
        IsRefused(".Value", () => Answered(lossy, codec));
        IsRefused(".Value", () => Snapshot(lossy, codec));
    }

    [Fact]
    public void A_snapshot_that_cannot_be_read_back_fails()
    {
        var machine = new Keeper<List<TwoConstructors<int>>>([], new BareCodec());

        machine.State.Add(new(1, 2));

        IsRefused("cannot decode", () => Bytes(((IStateMachine)machine).CaptureSnapshot()));
    }

    [Theory]
    [InlineData("""#2{"$lengths":[2000000000],"$items":[]}""")]
    [InlineData("""#2{"$lengths":[1],"$items":[{"$type":"System.IO.FileInfo"}]}""")]
    [InlineData("""#2{"$id":0,"$lengths":[1],"$items":[{"$ref":0}]}""")]
    [InlineData("""#2{"$lengths":[1],"$items":[null""")]
    [InlineData("#2")]
    public void Malformed_fields_are_no_command(string request) =>
        Assert.ThrowsAny<JsonException>(() => Receive<Base<int>[]>(Encoding.UTF8.GetBytes(request)));

    [Fact]
    public void The_digest_ignores_the_order_of_sets_and_sees_that_of_lists()
    {
        Assert.Equal(Digest<HashSet<string>>(["a", "b"]), Digest<HashSet<string>>(["b", "a"]));
        Assert.NotEqual(Digest<List<string>>(["a", "b"]), Digest<List<string>>(["b", "a"]));
    }

    [Fact]
    public void The_digest_sees_private_fields_and_the_far_end_of_a_chain()
    {
        Assert.NotEqual(Digest(new PrimaryConstructor<int>(1)), Digest(new PrimaryConstructor<int>(2)));
        Assert.NotEqual(Digest(new Link(0, new(0, new(1, null)))), Digest(new Link(0, new(0, new(2, null)))));
    }

    // Servers of two versions compare it.
    [Fact]
    public void The_digest_is_the_same_in_every_process_and_version() => Assert.Equal(
        ("typed/1/824e69b676bd8553", "FCBB239A2BC1E015"),
        Digest(new Dictionary<string, Positional<decimal>> { ["ann"] = new(1.50m), ["bea"] = new(2) }));

    private sealed class Link(int number, Link? next)
    {
        public int Number => number;

        public Link? Next => next;
    }

    private sealed class Status(string name)
    {
        public static readonly Status Open = new("open");

        public static Status Paid { get; } = new("paid");

        public string Name { get; } = name;
    }

    private sealed class Menu
    {
        private static readonly List<int> Table = [1];

        public IList<int> Prices { get; } = Table;
    }

    private sealed class Stamped
    {
        public static string Host { get; set; } = "";

        public string From { get; } = Host;
    }

    private sealed record Price([property: JsonConverter(typeof(WholeEuros))] decimal? Value);

    private sealed class Descending : IComparer<int>
    {
        public int Compare(int x, int y) => y.CompareTo(x);
    }

    private sealed class WholeEuros : JsonConverter<decimal>
    {
        public override decimal Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            reader.GetInt32();

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
            writer.WriteNumberValue((int)value);
    }

    private sealed class BareCodec : IStateMachineCodec
    {
        public byte[] Encode(object? value, Type type) => JsonSerializer.SerializeToUtf8Bytes(value, type);

        public object? DecodeRequest(ReadOnlySpan<byte> request, Type type) => DecodeReply(request, type);

        public object? DecodeReply(ReadOnlySpan<byte> reply, Type type) =>
            JsonSerializer.Deserialize(reply, type);

        public void CheckState(Type type)
        {
        }

        public void WriteState(Stream destination, object state, Type type) =>
            destination.Write(Encode(state, type));

        public object ReadState(Stream snapshot, Type type) => JsonSerializer.Deserialize(snapshot, type)!;
    }
}
