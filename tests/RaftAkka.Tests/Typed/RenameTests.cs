using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>A dropped member beside a new one with another default may be a rename.</summary>
public sealed class RenameTests
{
    private static readonly Login Inactive = new("ann", IsActive: false);

    [Fact]
    public void The_refusal_names_both_members_and_both_cures() => Assert.All(
        Decoded.Of<Enabled>(Inactive), read => Assert.Matches(
            @"'IsActive'.*IsEnabled.*\[JsonPropertyName\(""IsActive""\)\].*IsActive with \[JsonIgnore\]",
            read.Refusal));

    [Fact]
    public void Older_data_opens_with_one_warning_that_names_both()
    {
        var logins = Enumerable.Repeat(0, 2000).Select(_ => Inactive with { }).ToList();

        Assert.All(Decoded.Of<List<Enabled>>(logins, Strictness.Lenient), read =>
        {
            Assert.Equal(new Enabled("ann"), ((List<Enabled>)read.Value!)[^1]);
            Assert.Matches("'IsActive'.*IsEnabled", Assert.Single(read.Warnings));
        });
    }

    // A snapshot is read in parts, and a member may begin or end at the border of one.
    [Fact]
    public void A_rename_that_keeps_the_default_opens_in_a_large_state()
    {
        var logins = Enumerable.Range(0, 5000).Select(number => new Summed($"{number}")).ToList();

        Assert.Equal(5000, Restore<List<SameDefault>>(Snapshot(logins)).Count);
    }

    [Fact]
    public void A_declared_rename_keeps_the_value_in_both_directions()
    {
        Opens(Inactive, new Renamed("ann", IsEnabled: false));
        Opens(new Renamed("ann"), new Login("ann", IsActive: true));
    }

    [Fact]
    public void A_declared_drop_gives_the_new_member_its_default()
    {
        Opens(Inactive, new Dropped("ann"));
        Opens(Inactive, new Dropped("ann"), SnakeCaseNames);
    }

    [Fact]
    public void A_setter_under_the_old_name_converts_the_value() =>
        Opens(Inactive, new Converting("ann") { IsDisabled = true });

    [Fact]
    public void The_rollback_of_a_rename_is_refused() => Refuses<Login>(new Enabled("ann"));

    [Fact]
    public void The_rollback_of_a_declared_drop_opens_with_a_warning() => Assert.All(
        Decoded.Of<Login>(new Dropped("ann")), read => Assert.Equal(
            (Inactive, 1), (read.Value, read.Warnings.Count)));

    [Fact]
    public void Another_ignored_member_declares_nothing() => Refuses<Enabled>(new Cached("ann"));

    [Fact]
    public void A_removal_or_an_addition_alone_opens()
    {
        Opens(Inactive, new Named("ann"));
        Opens(new Named("ann"), new Enabled("ann"));
    }

    [Fact]
    public void A_member_that_plain_JSON_leaves_out_is_not_new()
    {
        Opens(new WithHidden("ann"), new Hidden("ann"));
        Opens(new WithNote("ann"), new Note("ann"), Codecs.OmittingNulls);
        Opens(new WithNote("ann"), new Note("ann"), Codecs.OmittingDefaults);
    }

    [Fact]
    public void A_new_null_is_recognized_although_the_options_omit_nulls() => Assert.ThrowsAny<JsonException>(
        () => Receive<Note>(Request(Inactive, Codecs.OmittingNulls), Codecs.OmittingNulls));

    [Fact]
    public void A_removed_computed_property_is_no_dropped_member() =>
        Opens(new Greeted("ann"), new Enabled("ann"));

    [Fact]
    public void A_computed_property_of_older_data_is_no_dropped_member_while_it_has_its_value() => Assert.All(
        Decoded.Of<GreetedAndEnabled>(new Greeted("ann"), Strictness.Lenient),
        read => Assert.Equal((new GreetedAndEnabled("ann"), 0), (read.Value, read.Warnings.Count)));

    [Fact]
    public void A_getter_under_the_old_name_must_give_the_stored_value()
    {
        Refuses<Aliased>(Inactive);
        Refuses<Inverted>(Inactive);
        Opens(Inactive, new RightlyInverted("ann"));
    }

    [Fact]
    public void Extension_data_does_not_hide_a_rename() => Assert.ThrowsAny<JsonException>(
        () => Receive<Extensible>(Request(Inactive)));

    [Fact]
    public void A_private_field_of_a_state_is_checked_too() => Assert.Contains(
        "'_limit'", Decoded.Of<Capped>(new Limited())[(int)ValueRole.State * 2].Refusal);

    private static JsonStateMachineCodec SnakeCaseNames { get; } =
        new(new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower });

    private static void Opens<TNew>(object old, TNew expected, JsonStateMachineCodec? codec = null) =>
        Assert.All(Decoded.Of<TNew>(old, codec: codec), read => Assert.Equal(
            (null, expected, 0), (read.Refusal, (TNew?)read.Value, read.Warnings.Count)));

    private static void Refuses<TNew>(object old) =>
        Assert.All(Decoded.Of<TNew>(old), read => Assert.Contains("If you renamed", read.Refusal));

    private sealed record Login(string Name, bool IsActive);

    private sealed record Enabled(string Name, bool IsEnabled = true);

    private sealed record Named(string Name);

    private sealed record Summed(string Name, string Unit = "euros and cents");

    private sealed record SameDefault(string Name, string Currency = "euros and cents");

    private sealed record Renamed(
        string Name, [property: JsonPropertyName("IsActive")] bool IsEnabled = true);

    private sealed record Dropped(string Name, bool IsEnabled = true)
    {
        [JsonIgnore]
        public bool IsActive { get; init; }
    }

    private sealed record Converting(string Name)
    {
        public bool IsDisabled { get; set; }

        public bool IsActive { set => IsDisabled = !value; }
    }

    private sealed record Cached(string Name, bool IsActive = false)
    {
        [JsonIgnore]
        public int Length => Name.Length;
    }

    private record Hidden(string Name)
    {
        private readonly int _digits = 2;

        public override string ToString() => $"{Name} {_digits}";
    }

    private sealed record WithHidden(string Name, bool IsActive = false) : Hidden(Name);

    private sealed record Note(string Name, string? Text = null);

    private sealed record WithNote(string Name, string? Text = null, int Count = 3);

    private sealed record Greeted(string Name)
    {
        public int Length => Name.Length;
    }

    private sealed record GreetedAndEnabled(string Name, bool IsEnabled = true)
    {
        public int Length => Name.Length;
    }

    private sealed record Aliased(string Name, bool IsEnabled = true)
    {
        public bool IsActive => IsEnabled && Name.Length > 0;
    }

    private sealed record Inverted(string Name, bool IsDisabled = false)
    {
        public bool IsActive => !IsDisabled;
    }

    private sealed record RightlyInverted(string Name, bool IsDisabled = true)
    {
        public bool IsActive => !IsDisabled;
    }

    private sealed record Extensible(string Name, bool IsEnabled = true)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    private sealed class Limited
    {
        private readonly int _limit = 5;

        public override string ToString() => $"{_limit}";
    }

    private sealed class Capped
    {
        private readonly int _cap = 9;

        public override string ToString() => $"{_cap}";
    }
}
