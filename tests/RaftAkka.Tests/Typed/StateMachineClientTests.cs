using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Client;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>A typed client, with a probe in the place of the cluster.</summary>
public sealed class StateMachineClientTests : TimerlessTestKit
{
    private readonly StateMachineClient<Order, Confirmation> _shop;

    public StateMachineClientTests() =>
        _shop = new(new RaftClient(TestActor, Patience.Limit));

    [Fact]
    public async Task A_command_gets_a_typed_result()
    {
        var confirmation = _shop.ExecuteAsync(new Order("tea", 2));

        var call = ExpectMsg<ClientCall>();
        Assert.Equal((ClientCallKind.Command, """{"Item":"tea","Count":2}""" + Trips.End), (call.Kind, Body(call)[2..]));
        call.Complete(Envelope.Wrap("""{"Number":7}"""u8.ToArray()));

        Assert.Equal(new Confirmation(7), await confirmation);
    }

    // A newer server may say more.
    [Fact]
    public async Task A_query_gets_the_answer_of_its_type_and_ignores_what_it_does_not_know()
    {
        var found = _shop.WithReads(ReadConsistency.Stale).QueryAsync(new Find(7));

        var call = ExpectMsg<ClientCall>();
        Assert.Equal((ClientCallKind.Query, ReadConsistency.Stale), (call.Kind, call.Consistency));
        call.Complete(Envelope.Wrap("""{"Item":"tea","Count":2,"Colour":"green"}"""u8.ToArray()));

        Assert.Equal(new Order("tea", 2), await found);
    }

    [Fact]
    public async Task A_reply_of_another_state_machine_is_reported_as_such()
    {
        var confirmation = _shop.ExecuteAsync(new Order("tea", 2));
        ExpectMsg<ClientCall>().Complete(new byte[] { 1, 1 });

        await Assert.ThrowsAsync<UnexpectedReplyException>(() => confirmation);
    }

    [Fact]
    public async Task A_result_that_the_servers_could_not_encode_is_reported()
    {
        var confirmation = _shop.ExecuteAsync(new Order("tea", 2));
        ExpectMsg<ClientCall>().Complete(Envelope.LostResult);

        var lost = await Assert.ThrowsAsync<UnexpectedReplyException>(() => confirmation);
        Assert.Contains("was applied", lost.Message, StringComparison.Ordinal);
    }

    // An ASP.NET endpoint passes on what was missing in the request's JSON.
    [Fact]
    public async Task A_command_with_a_forbidden_null_is_not_sent()
    {
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => _shop.ExecuteAsync(new Order(null!, 2)));

        Assert.Contains("Item", refused.Message, StringComparison.Ordinal);
        ExpectNoMsg(0);
    }

    // It would stop every server that applies it.
    [Fact]
    public async Task A_command_that_no_server_could_decode_is_not_sent()
    {
        var options = new JsonSerializerOptions { Converters = { new OneWay() } };
        var shop = new StateMachineClient<Order, Confirmation>(
            new RaftClient(TestActor, Patience.Limit), new JsonStateMachineCodec(options));

        await Assert.ThrowsAsync<NotSupportedException>(() => shop.ExecuteAsync(new Order("tea", 2)));

        ExpectNoMsg(TimeSpan.Zero);
    }

    private static string Body(ClientCall call) => Encoding.Latin1.GetString(call.Body.Span);

    private sealed record Order(string Item, int Count);
    private sealed record Confirmation(int Number);
    private sealed record Find(int Number) : IQuery<Order?>;

    private sealed class OneWay : JsonConverter<Order>
    {
        public override Order Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new JsonException("not written yet");

        public override void Write(Utf8JsonWriter writer, Order value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Item);
    }
}
