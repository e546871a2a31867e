using System.Buffers;
using System.Text;
using System.Text.Json;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

/// <summary>A release has filled a new member, and the release before it reads that value.</summary>
public sealed class IgnorableMemberTests
{
    private static readonly JsonStateMachineCodec Codec = JsonStateMachineCodec.Default;

    // The marks are those of a member with its default, which every release of RaftAkka skips.
    [Theory]
    [InlineData(false, """{"Tags":{},"Channel" :"web","Coupon" :null}""")]
    [InlineData(true, "\"Channel?\":\"web\"")]
    public void Only_the_earlier_release_skips_a_marked_member(bool asFields, string text)
    {
        var tags = new Dictionary<string, int>(asFields ? StringComparer.OrdinalIgnoreCase : null);

        var bytes = Codec.EncodeMessage(new After(tags, Channel: "web"), typeof(After));

        Assert.Contains(text, Encoding.UTF8.GetString(bytes), StringComparison.Ordinal);
        Assert.Equal(tags.Comparer, Read<Before>(bytes).Tags.Comparer);
        Assert.Equal("web", Read<After>(bytes).Channel);
    }

    [Fact]
    public void The_earlier_release_still_refuses_another_new_member()
    {
        var bytes = Codec.EncodeMessage(new After([], Coupon: "ten"), typeof(After));

        Assert.Matches("no member 'Coupon'", Assert.Throws<JsonException>(() => Read<Before>(bytes)).Message);
    }

    [Fact]
    public void An_earlier_server_of_a_state_machine_never_skips_it()
    {
        var command = Codec.EncodeRequest(new After([], Channel: "web"), typeof(After));

        Assert.Throws<JsonException>(() => Codec.DecodeRequest(command, typeof(Before)));
    }

    [Fact]
    public void A_later_rename_of_a_marked_member_does_not_lose_its_value_in_silence()
    {
        var bytes = Codec.EncodeMessage(new After([], Channel: "web"), typeof(After));

        Assert.Matches("If you renamed", Assert.Throws<JsonException>(() => Read<Renamed>(bytes)).Message);
    }

    private static T Read<T>(ReadOnlySequence<byte> bytes) =>
        (T)Codec.Decode(bytes, typeof(T), new ReadGoal(ValueRole.Message))!;

    private sealed record Before(Dictionary<string, int> Tags);

    private sealed record After(
        Dictionary<string, int> Tags, [property: OlderReleasesMayIgnore] string? Channel = null,
        string? Coupon = null);

    private sealed record Renamed(Dictionary<string, int> Tags, string? Source = null, string? Coupon = null);
}
