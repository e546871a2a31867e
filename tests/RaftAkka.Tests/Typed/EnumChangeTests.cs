using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

#pragma warning disable CA1069, CA2217   // Aliases and bits without names are the subject here.

/// <summary>A stored enum keeps its meaning, or is refused, when combinations or aliases change.</summary>
public sealed class EnumChangeTests
{
    [Fact]
    public void A_combination_that_grows_grants_nothing_new()
    {
        Refactoring<Rights, Grown>.Keeps(Rights.All, Grown.Read | Grown.Write | Grown.DeleteAny);
        Refactoring<Rights, Grown>.Keeps(Rights.ReadWrite, Grown.Read | Grown.Write);
    }

    [Fact]
    public void A_combination_within_a_longer_list_grants_nothing_new() => Refactoring<Rights, Grown>.Keeps(
        Rights.ReadWrite | Rights.Share, Grown.Read | Grown.Write | Grown.Share);

    [Fact]
    public void A_combination_that_shrinks_takes_nothing_away() =>
        Refactoring<Rights, Shrunk>.Keeps(Rights.All, Shrunk.Read | Shrunk.Write | Shrunk.DeleteAny);

    [Fact]
    public void A_combination_may_be_renamed_or_removed_while_its_bits_get_other_numbers()
    {
        Refactoring<Rights, Renumbered>.Keeps(Rights.ReadWrite, Renumbered.Edit);
        Refactoring<Rights, Renumbered>.Keeps(Rights.All, Renumbered.Edit | Renumbered.Erase);
        Refactoring<Rights, Renumbered>.Keeps(Rights.None, Renumbered.None);
    }

    [Fact]
    public void A_combination_is_refused_if_one_of_its_bits_is_removed() =>
        Refactoring<Rights, WithoutDelete>.Refuses(Rights.All);

    [Fact]
    public void A_combination_keeps_its_bits_under_a_naming_policy()
    {
        var expected = Grown.Read | Grown.Write | Grown.DeleteAny;

        Refactoring<Rights, Grown>.Keeps(Rights.All, expected, Codecs.SnakeCase);
        Assert.Equal("\"read, write, delete_any\"\r\r ", TextOf(Request(Rights.All, Codecs.SnakeCase)));
    }

    [Fact]
    public void The_sign_bit_is_a_bit_like_the_others() =>
        Refactoring<Signed, Wider>.Keeps(Signed.Both, Wider.Low | Wider.High);

    [Fact]
    public void An_alias_may_move_to_another_value()
    {
        Refactoring<Level, MovedLevel>.Keeps(Level.Default, MovedLevel.Low);
        Refactoring<Level, MovedLevel>.Keeps(Level.Max, MovedLevel.High);
        Refactoring<Level, MovedLevel>.Keeps(Level.Max, MovedLevel.High, Codecs.SnakeCase);
        Refactoring<Aliased, Grown>.Keeps(Aliased.All, Grown.Read);
    }

    [Fact]
    public void A_name_for_no_bits_is_refused_once_it_has_some()
    {
        Refactoring<Roles, OtherRoles>.RefusesStored(Roles.Guest);
        Refactoring<Roles, OtherRoles>.RefusesStored(Roles.Guest, Codecs.SnakeCase);
    }

    // Either the name or the number may be what the application means.
    [Fact]
    public void A_name_with_unnamed_bits_is_refused_once_it_has_another_number()
    {
        Refactoring<Roles, OtherRoles>.RefusesStored(Roles.Owner);
        Refactoring<Roles, OtherRoles>.RefusesStored(Roles.Owner | Roles.Auditor);
        Refactoring<Roles, OtherRoles>.Keeps(Roles.Editor, OtherRoles.Editor);
        Refactoring<Roles, OtherRoles>.Keeps(Roles.Everything, OtherRoles.Everything);
    }

    [Fact]
    public void The_refusal_gives_both_numbers() => Assert.Contains(
        "The stored OtherRoles 'Owner' had the bits 0x7, but has 0x27 now.",
        Assert.Throws<JsonException>(() => Receive<OtherRoles>(Request(Roles.Owner))).Message);

    [Fact]
    public void Without_the_Flags_attribute_a_value_is_its_name_or_else_its_number()
    {
        Refactoring<Quarter, LaterQuarter>.Keeps(Quarter.Fourth, LaterQuarter.Fourth);
        Refactoring<Quarter, LaterQuarter>.Keeps((Quarter)(-9), (LaterQuarter)(-9));
    }

    [Fact]
    public void Older_servers_read_every_value_from_plain_JSON()
    {
        Assert.All(Enumerable.Range(-1, 34), number => OlderServerReads((Rights)number));
        Assert.All(Enumerable.Range(-1, 34), number => OlderServerReads((Roles)number));
        Assert.All(Enum.GetValues<Level>(), OlderServerReads);
        Assert.All(Enum.GetValues<Renumbered>(), OlderServerReads);
    }

    [Theory]
    [InlineData("""{"Value":"All"} """, 7)]
    [InlineData("""{"Value":"ReadWrite, Share"} """, 11)]
    [InlineData("""{"Value" :"None"} """, 0)]
    [InlineData("""#2{"Value":"All"}""", 7)]
    public void The_names_that_earlier_releases_stored_are_read(string stored, int bits) =>
        Assert.Equal((Rights)bits, Replayed<AsRecord<Rights>>(Encoding.UTF8.GetBytes(stored)).Value);

    // These bytes are in logs and backups.
    [Fact]
    public void Flags_have_these_bytes()
    {
        Rights[] rights = [Rights.ReadWrite, Rights.None, (Rights)64];

        Assert.Equal("""["Read, Write","None",64]""" + End, TextOf(Request(rights)));
        Assert.Equal("""["Editor, Auditor\t \t\t"]""" + End, TextOf(Request<Roles[]>([(Roles)11])));
        Assert.Equal("""["Guest "]""" + End, TextOf(Request<Roles[]>([Roles.Guest])));
        Assert.Equal("3" + End, TextOf(Request(Rights.ReadWrite, new JsonStateMachineCodec(new()))));
    }

    // Programs in any language read them.
    [Fact]
    public void Results_have_only_names()
    {
        var result = new Dictionary<Roles, Roles> { [Roles.Guest] = Roles.Everything };

        Assert.Equal("""{"Guest":"Everything"}""", TextOf(Codec.Encode(result, result.GetType())));
    }

    [Fact]
    public void No_flags_can_become_a_text() =>
        Assert.Equal("None", Receive<AsRecord<string>>(Request(new AsRecord<Rights>(Rights.None))).Value);

    [Fact]
    public void Digests_are_not_compared_while_servers_have_other_combinations() =>
        Assert.NotEqual(Digest(Rights.ReadWrite).Format, Digest(Next.Rights.ReadWrite).Format);

    // Release 0.3.0 computes these.
    [Fact]
    public void Digests_are_those_of_earlier_releases()
    {
        Assert.Equal(("typed/1/3f1ea870301dbbb6", "464DB316BA4328C8"), Digest(Quarter.Fourth));
        Assert.Equal(("typed/1/f46e76da8404ee04", "BFE8F354E56358D3"), Digest(Plain.None));
        Assert.Equal("11033EE7AA20136F", Digest(Rights.All).Hash);
    }

    private static void OlderServerReads<T>(T value)
        where T : struct
    {
        var request = Request(new Dictionary<T, T> { [value] = value });

        Assert.Equal(
            KeyValuePair.Create(value, value),
            JsonSerializer.Deserialize<Dictionary<T, T>>(request, OlderServer)!.Single());
    }

    private static string TextOf(byte[] bytes) => Encoding.UTF8.GetString(bytes);

    [Flags]
    private enum Rights { None = 0, Read = 1, Write = 2, ReadWrite = 3, DeleteAny = 4, All = 7, Share = 8 }

    [Flags]
    private enum Grown
    {
        None = 0,
        Read = 1,
        Write = 2,
        DeleteAny = 4,
        Share = 8,
        Approve = 16,
        ReadWrite = Read | Write | Approve,
        All = ReadWrite | DeleteAny,
    }

    [Flags]
    private enum Shrunk { None = 0, Read = 1, Write = 2, All = Read | Write, DeleteAny = 4 }

    [Flags]
    private enum WithoutDelete { None = 0, Read = 1, Write = 2, All = Read | Write }

    [Flags]
    private enum Renumbered
    {
        None = 0,
        [JsonStringEnumMemberName("DeleteAny")]
        Erase = 1,
        Write = 4,
        Read = 8,
        Edit = Read | Write,
    }

    [Flags]
    private enum Aliased { Read = 1, All = Read, Default = Read }

    [Flags]
    private enum Signed : sbyte { Low = 1, High = sbyte.MinValue, Both = Low | High }

    [Flags]
    private enum Wider : ulong { Low = 1, Middle = 2, High = 1UL << 63, Both = Low | Middle | High }

    [Flags]
    private enum Roles { Guest = 0, Viewer = 1, Editor = 3, Owner = 7, Auditor = 8, Everything = ~0 }

    [Flags]
    private enum OtherRoles
    {
        Viewer = 1,
        Guest = Viewer,
        Editor = 3,
        Auditor = 8,
        Approver = 32,
        Owner = 7 | Approver,
        Everything = ~0,
    }

    [Flags]
    private enum Plain { None = 0, Read = 1, Write = 2 }

    private enum Level { Low, Medium, High, Default = Low, Min = Low, Max = High, Top = High }

    private enum MovedLevel { Off, Low, Medium, High, Extreme, Default = Medium, Min = Off, Max = Extreme }

    private enum Quarter { First, Second, Third, Fourth }

    private enum LaterQuarter { Unknown, First, Second, Third, Fourth }

    // The same names in the same order, but All has lost a bit.
    private static class Next
    {
        [Flags]
        public enum Rights { None = 0, Read = 1, Write = 2, ReadWrite = 3, DeleteAny = 4, All = 6, Share = 8 }
    }
}
