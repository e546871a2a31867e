using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>Renames that look like the data of an unchanged type, which may lack members.</summary>
public sealed class ConcealedRenameTests
{
    private static readonly Login Inactive = new("ann", IsActive: false);

    [Fact]
    public void A_rename_to_a_private_field_is_noticed() =>
        IsNoticed<Private>(Inactive, "'IsActive'.*_isEnabled");

    [Fact]
    public void A_rename_to_a_member_that_the_options_would_omit_is_noticed()
    {
        IsNoticed<Titled>(new Captioned("ann"), "'Caption'.*Title", Codecs.OmittingNulls);
        IsNoticed<Titled>(new Captioned("ann"), "'Caption'.*Title", Codecs.OmittingDefaults);
    }

    [Fact]
    public void A_rename_within_a_renamed_member_is_noticed() =>
        IsNoticed<Account>(new User(), "'Access'.*Rights");

    [Fact]
    public void A_rename_whose_value_goes_to_the_extension_data_is_noticed()
    {
        var active = new OpenLogin(IsActive: true) { Rest = Entries("colour") };

        Assert.All(Plain<OpenEnabled>(active, Strictness.Strict), read =>
            Assert.Matches("'IsActive'.*IsEnabled", read.Refusal));
        Assert.All(Plain<OpenEnabled>(active, Strictness.Lenient), read =>
            Assert.Matches("'IsActive'.*IsEnabled", Assert.Single(read.Warnings)));
    }

    [Fact]
    public void An_entry_of_the_extension_data_is_no_dropped_member() => Assert.All(
        Plain<OpenEnabled>(new Open { Rest = Entries("colour", "si\"ze") }, Strictness.Strict), read =>
        {
            Assert.Equal((null, 0), (read.Refusal, read.Warnings.Count));
            Assert.Equal(["colour", "si\"ze"], ((OpenEnabled)read.Value!).Rest!.Keys);
        });

    [Fact]
    public void A_removal_beside_two_fields_that_one_getter_shows_opens() => Assert.All(
        Decoded.Of<Area>(new AreaWithNote()),
        read => Assert.Equal((null, 0), (read.Refusal, read.Warnings.Count)));

    [Fact]
    public void A_removal_beside_a_declared_rename_of_an_omitted_member_opens() => Assert.All(
        Decoded.Of<Retitled>(new TitledWithCount(), codec: Codecs.OmittingNulls),
        read => Assert.Equal((null, 0), (read.Refusal, read.Warnings.Count)));

    [Fact]
    public void Older_data_of_an_unchanged_type_gives_no_warning() => Assert.All(
        Decoded.Of<Busy>(new Busy { Rest = Entries("colour") }, Strictness.Lenient, Codecs.OmittingNulls),
        read => Assert.Equal((null, 0), (read.Refusal, read.Warnings.Count)));

    private static void IsNoticed<TNew>(object old, string pattern, JsonStateMachineCodec? codec = null)
    {
        Assert.All(Decoded.Of<TNew>(old, codec: codec), read => Assert.Matches(pattern, read.Refusal));
        Assert.All(
            Decoded.Of<TNew>(old, Strictness.Lenient, codec),
            read => Assert.Matches(pattern, Assert.Single(read.Warnings)));
    }

    private static IEnumerable<Decoded> Plain<TNew>(object old, Strictness strictness) =>
        Enum.GetValues<ValueRole>().Select(role =>
            Decoded.Of(Decoded.BytesOf(old, role, byFields: false, strictness, Codec), typeof(TNew), role));

    private static Dictionary<string, JsonElement> Entries(params string[] names) =>
        names.ToDictionary(name => name, _ => JsonElement.Parse("""{"a":[1]}"""));

    private sealed record Login(string Name, bool IsActive);

    private sealed record Private(string Name)
    {
        private readonly bool _isEnabled = true;

        public override string ToString() => $"{Name} {_isEnabled}";
    }

    private sealed record Captioned(string Name, string? Caption = "none");

    private sealed record Titled(string Name, string? Title = null);

    private sealed record TitledWithCount(string? Title = null, int Count = 3);

    private sealed record Retitled([property: JsonPropertyName("Title")] string? Heading = null);

    private sealed record Active(bool IsActive = false);

    private sealed record Enabled(bool IsEnabled = true);

    private sealed class User
    {
        public int Kept { get; set; }

        public Active Access { get; set; } = new();
    }

    private sealed class Account
    {
        public int Kept { get; set; }

        public Enabled Rights { get; set; } = new();
    }

    private record Open
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    private sealed record OpenLogin(bool IsActive) : Open;

    private sealed record OpenEnabled(bool IsEnabled = false) : Open;

    private sealed record Busy(string? Note = null) : Open
    {
        private readonly int _digits = 2;

        public bool HasNote => Note is not null;

        public override string ToString() => $"{_digits}";
    }

    private class Area
    {
        private readonly int _width = 2;
        private readonly int _height = 1;

        public int Size => _width * _height;
    }

    private sealed class AreaWithNote : Area
    {
        public string? Note { get; set; }
    }
}
