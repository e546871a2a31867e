using System.Text.Json;
using System.Text.Json.Serialization;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>A client expects another type of result than the state machine has.</summary>
public sealed class OtherResultTests
{
    private static readonly Level Apples = new("apples", 1);

    [Fact]
    public void A_result_that_shares_no_member_is_an_error()
    {
        var error = Assert.Throws<JsonException>(() => ReadAs<Box>(Apples));

        Assert.Matches("^The reply has Item, Amount, but Box has none .* it was applied", error.Message);
    }

    [Fact]
    public void It_is_an_error_in_every_kind_of_type_and_in_collections()
    {
        IsOther<BoxStruct>(Apples);
        IsOther<(string, int)>(Apples);
        IsOther<Box>(new Secret(3));
        IsOther<List<Box>>(new[] { Apples });
        IsOther<(int, Box)>((1, Apples));
        IsOther<Dictionary<int, Box>>(new Dictionary<int, Level> { [1] = Apples });
    }

    [Fact]
    public void One_shared_member_is_enough() => Assert.Equal(new Named("apples"), ReadAs<Named>(Apples));

    [Fact]
    public void A_type_without_members_fits_every_other()
    {
        Assert.Equal(new Empty(), ReadAs<Empty>(Apples));
        Assert.Equal(new Box(0), ReadAs<Box>(new Empty()));
    }

    [Fact]
    public void A_member_that_the_server_may_have_left_out_proves_nothing() =>
        Assert.Null(ReadAs<Sparse>(Apples).Error);

    [Fact]
    public void A_member_of_a_result_may_change_entirely() =>
        Assert.Equal(new Box(0), ReadAs<Outer<Box>>(new Outer<Level>(Apples)).Inner);

    private static T ReadAs<T>(object result) =>
        (T)Codec.DecodeReply(Codec.Encode(result, result.GetType()), typeof(T))!;

    private static void IsOther<T>(object result) => Assert.Contains(
        "has none of these members", Assert.Throws<JsonException>(() => ReadAs<T>(result)).Message,
        StringComparison.Ordinal);

    private readonly record struct BoxStruct(int Size);

    private sealed record Level(string Item, int Amount);

    private sealed record Box(int Size);

    private sealed record Named(string Item);

    private sealed record Empty;

    private sealed record Outer<T>(T Inner);

    private sealed record Sparse(
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Error);

    private sealed class Secret(int code)
    {
        public override string ToString() => $"{code}";
    }
}
