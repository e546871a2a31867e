using RaftAkka.Typed.Code;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>Each case edits the sources in the folder Programs, and compiles them.</summary>
[Needs(Need.RealTime)]
public sealed class CodeHashTests
{
    private const string First = "// The first type.";
    private const string Extra = "Extra(Paid paid) => 29";
    private const string Route = "\"/accounts\"";

    private const string Setup = "values.ToSetup()";

    private static readonly Lazy<CodeHash> Account = new(() => HashOf("Account"));

    [Theory]
    [InlineData("Apply", "state.Total - charged", "state.Total + charged")]
    [InlineData("an override", Extra, "Extra(Paid paid) => 30")]
    [InlineData("a removed override", $"protected override int {Extra};", "")]
    [InlineData("a lambda", "one => one > 6", "one => one >= 6")]
    [InlineData("a closure", "step * paid.Amount", "step + paid.Amount")]
    [InlineData("a local function", "(2 * amount) + paid", "(3 * amount) + paid")]
    [InlineData("an iterator", "amount /= 2", "amount /= 3")]
    [InlineData("an async method", "FromResult(19)", "FromResult(20)")]
    [InlineData("a generic method", "first.CompareTo(second)", "second.CompareTo(first)")]
    [InlineData("a type argument", "Larger<int>", "Larger<long>")]
    [InlineData("a static abstract property", "Size => 12", "Size => 13")]
    [InlineData("a static abstract method", "amount - 61", "amount - 62")]
    [InlineData("a default interface method", "Weight() => 41", "Weight() => 42")]
    [InlineData("an implementation", "amount / 10 * 10", "amount / 5 * 5")]
    [InlineData("a text", "\"loan\"", "\"Loan\"")]
    [InlineData("a static array", "13, 21]", "13, 22]")]
    [InlineData("a span of constants", "[2, 7, 11]", "[2, 7, 13]")]
    [InlineData("a static dictionary", "[Level.Low] = 50", "[Level.Low] = 51")]
    [InlineData("a static constructor", "Seed = 17", "Seed = 18")]
    [InlineData("the type of a catch", "catch (FormatException)", "catch (OverflowException)")]
    [InlineData("the filter of a catch", "note.Length < 30", "note.Length < 31")]
    [InlineData("Equals", "key.Number == number", "key.Number != number")]
    [InlineData("GetHashCode", "number % 8", "number % 9")]
    [InlineData("CompareTo", "number - other!.Number", "other!.Number - number")]
    [InlineData("ToString", "$\"key {number}\"", "$\"Key {number}\"")]
    [InlineData("an enumerator", "yield return 31", "yield return 32")]
    [InlineData("a member of an anonymous type", "new { First =", "new { Other =")]
    [InlineData("the initial state", "new Balance(0,", "new Balance(1,")]
    [InlineData("its comparer", "first!.Length - second!.Length", "second!.Length - first!.Length")]
    [InlineData("the default of a parameter", "Level Level = Level.Low", "Level Level = Level.High")]
    [InlineData("a decimal default", "Rate = 1.19m", "Rate = 1.21m")]
    [InlineData("the default of a property", "= \"none\"", "= \"nothing\"")]
    [InlineData("an attribute's argument", "JsonPropertyName(\"note\")", "JsonPropertyName(\"remark\")")]
    [InlineData("a stored name", "public sealed record Charged",
        "[StoredName(\"Fee\")] public sealed record Charged")]
    [InlineData("the type of a member", "decimal Share", "double Share")]
    [InlineData("an enum's value", "High = 2", "High = 3")]
    [InlineData("an enum's name", "High = 2", "Top = 2")]
    [InlineData("a subtype that no code names", "Cost => 2", "Cost => 3")]
    [InlineData("a new subtype", First, "public sealed record Toll : Charge;")]
    [InlineData("a converter", "new(reader.GetInt64())", "new(100 * reader.GetInt64())")]
    [InlineData("the list of converters", "[new MoneyConverter()]", "[]")]
    [InlineData("the upcaster", "new Paid(10,", "new Paid(11,")]
    [InlineData("a class that the upcaster replaces", "public sealed record Rewarded;", "")]
    [InlineData("an adapter", "2 * twice.Amount", "3 * twice.Amount")]
    [InlineData("its binding", "Bank.PaidTwice, Bank", "Bank.Viewed, Bank")]
    [InlineData("a referenced project", "amount / 100;", "amount / 200;")]
    [InlineData("its constant", "Base = 4", "Base = 5")]
    [InlineData("the version of a library", "1.0.0.0", "1.0.1.0")]
    [InlineData("a library under one version", "1_000 +", "2_000 +")]
    public void A_relevant_edit_changes_the_hash(string what, string old, string next)
    {
        var edited = HashOf("Account", old, next);

        Assert.Null(Account.Value.WholeBuildReason ?? edited.WholeBuildReason);
        Assert.True(edited != Account.Value, $"The hash has missed {what}.");
    }

    [Theory]
    [InlineData("a comment", First, "// Another comment.")]
    [InlineData("a route", Route, "\"/wallets\"")]
    [InlineData("a lambda before the upcaster", Route, "string.Concat(new[] { 1 }.Select(one => one + 1))")]
    [InlineData("a handler", "pay.Amount + mailer.Send()", "pay.Amount - mailer.Send()")]
    [InlineData("a new handler", "Handle<Pay>((_, pay) => Store(new Paid(pay.Amount + mailer",
        "HandleMessage<Viewed>((_, _) => NoChanges); "
        + "Handle<Pay>((_, pay) => Store(new Paid(pay.Amount + mailer")]
    [InlineData("a command", "record Pay(int Amount)", "record Pay(int Amount, string? Note = null)")]
    [InlineData("a handler's service", "Send() => 250", "Send() => 251")]
    [InlineData("a method that nothing calls", "+ 77", "+ 78")]
    [InlineData("such a method of a referenced project", "amount / 7", "amount / 8")]
    [InlineData("an event that Apply ignores", "Viewed(int Times)", "Viewed(long Times)")]
    [InlineData("another aggregate", "37 * amount", "38 * amount")]
    [InlineData("a view", "row.Total += paid.Amount", "row.Total -= paid.Amount")]
    [InlineData("the tags of new events", "[\"money\"]", "[\"cash\"]")]
    [InlineData("the name of a local variable", "var bonus = 10", "var gift = 10")]
    [InlineData("the numbers of all tokens", First,
        "public class Early { public object Make() => new { Some = new[] { 9, 8, 7, 6 }, Text = \"x\" }; }")]
    [InlineData("the numbers of closures", "// The first method.",
        "static async Task<int> Early(int a) { await Task.Yield(); return new[] { a }.Sum(b => a + b); }")]
    public void An_irrelevant_edit_keeps_the_hash(string what, string old, string next) =>
        Assert.True(HashOf("Account", old, next) == Account.Value, $"The hash has changed with {what}.");

    [Theory]
    [InlineData("NewtonSoftJsonSerializerSetup.Create(json => json.Converters.Add(new Own()))", """
        class Own : Newtonsoft.Json.JsonConverter<Money>
        {
            public override Money ReadJson(Newtonsoft.Json.JsonReader reader, Type type, Money old, bool has,
                Newtonsoft.Json.JsonSerializer json) => new(# * (long)reader.ReadAsInt32()!);
            public override void WriteJson(
                Newtonsoft.Json.JsonWriter writer, Money value, Newtonsoft.Json.JsonSerializer json) { }
        }
        """)]
    [InlineData("NewtonSoftJsonSerializerSetup.Create(json => json.SerializationBinder = new Own())", """
        class Own : Newtonsoft.Json.Serialization.DefaultSerializationBinder
        {
            public override Type BindToType(string? assembly, string name) =>
                name == "Old#" ? typeof(Paid) : base.BindToType(assembly, name);
        }
        """)]
    [InlineData("SerializationSetup.Create(system => "
        + "[Akka.Serialization.SerializerDetails.Create(\"own\", new Own(system), [])])", """
        class Own(ExtendedActorSystem system) : Akka.Serialization.Serializer(system)
        {
            public override int Identifier => 90#;
            public override bool IncludeManifest => false;
            public override byte[] ToBinary(object value) => [];
            public override object FromBinary(byte[] bytes, Type type) => new Viewed(1);
        }
        """)]
    public void The_code_that_Akkas_serialization_calls_counts(string setup, string type)
    {
        var (one, other) = (With('1'), With('2'));

        Assert.Null(one.WholeBuildReason);
        Assert.NotEqual(one, other);

        CodeHash With(char digit) => HashOf(
            "Piggy", Setup, $"{Setup}.And(Akka.Serialization.{setup})", First, type.Replace('#', digit));
    }

    [Theory]
    [InlineData("reads the mutable static field Own.Json", "JsonSerializer.Serialize(paid, Own.Json).Length",
        "static class Own { public static readonly JsonSerializerOptions Json = new(); "
        + "static void Start() => Json.IndentSize = #; }")]
    [InlineData("reads the mutable static field Own.Json", "JsonSerializer.Serialize(paid, Own.Json).Length",
        "static class Own { public static readonly JsonSerializerOptions Json = new(); "
        + "static void Start() => Json.Converters.Insert(#, new MoneyConverter()); }")]
    [InlineData(null, "JsonSerializer.Serialize(paid, Own.Json).Length",
        "static class Own { public static readonly JsonSerializerOptions Json = new() { IndentSize = # }; }")]
    [InlineData("Account.Extra uses reflection", "typeof(Own).GetFields()[0].Name[^1]",
        "static class Own { public const int Role# = 0; }")]
    [InlineData("Noted<T> may have any type argument", "$\"{paid}\".Length",
        "record Noted<T>(T Value) : BankEvent; record Own { public override string ToString() => \"#\"; }")]
    public void No_change_hides_behind_an_object_or_a_type_argument(string? reason, string extra, string type)
    {
        var (one, other) = (With('1'), With('2'));

        Assert.NotEqual(one, other);
        Assert.EndsWith(reason ?? "none", one.WholeBuildReason ?? "none", StringComparison.Ordinal);

        CodeHash With(char digit) =>
            HashOf("Account", Extra, $"Extra(Paid paid) => {extra}", First, type.Replace('#', digit));
    }

    [Fact]
    public void Any_removed_class_counts_if_the_upcaster_takes_the_events_that_it_does_not_know()
    {
        string[] edit = ["throw old.Error", "null"];

        Assert.NotEqual(
            HashOf("Piggy", edit), HashOf("Piggy", [.. edit, "public sealed record Viewed(int Times);", ""]));
    }

    [Fact]
    public void A_delegate_that_the_constructor_stores_counts_without_the_handlers_beside_it()
    {
        var original = HashOf("Piggy");

        Assert.Null(original.WholeBuildReason);
        Assert.NotEqual(original, HashOf("Piggy", "37 * amount", "38 * amount"));
        Assert.Equal(original, HashOf("Piggy", "pay.Amount + 43", "pay.Amount + 44"));
    }

    [Fact]
    public void A_method_of_an_event_that_nothing_calls_only_counts_where_a_library_might_find_it()
    {
        Assert.Equal(HashOf("Piggy"), HashOf("Piggy", "Amount > 500", "Amount > 600"));
        Assert.NotEqual(Account.Value, HashOf("Account", "Amount > 500", "Amount > 600"));
    }

    [Fact]
    public void Two_lambdas_that_change_places_change_the_hash() => Assert.NotEqual(
        HashOf("Account", Extra, "Extra(Paid paid) => Sums.Steps.Select(a => a + 1).Sum(a => a * 2)"),
        HashOf("Account", Extra, "Extra(Paid paid) => Sums.Steps.Select(a => a * 2).Sum(a => a + 1)"));

    [Theory]
    [InlineData("Account.Extra uses reflection", Extra,
        "Extra(Paid paid) => (int)typeof(Sums).GetMethod(\"Unused\")!.Invoke(null, [1])!")]
    [InlineData("Account.Extra uses reflection", Extra,
        "Extra(Paid paid) => ((IMailer)Activator.CreateInstance(typeof(Mailer))!).Send()")]
    [InlineData("Account.Extra uses dynamic", Extra, "Extra(Paid paid) => ((dynamic)paid).Amount")]
    [InlineData("reads the mutable static field Account.Rate", Extra,
        "Extra(Paid paid) => Rate; public static int Rate { get; set; } = 1")]
    [InlineData("reads the mutable static field Sums.Steps", "var bonus = 10", "Sums.Steps[0] = 4")]
    [InlineData("reads the mutable static field Sums.Limits", "// The first method.",
        "public static void Register(Level level, int limit) => Limits[level] = limit;")]
    [InlineData("Account.Extra reads Account._mailer, which may be injected", Extra,
        "Extra(Paid paid) => _mailer.Send(); private readonly IMailer _mailer = null!")]
    [InlineData("Program.Setup reads Program.bonus, which may be injected",
        "new Paid(10,", "new Paid(bonus,")]
    [InlineData("without looking at their Manifest", "old.Manifest == \"Rewarded\"", "old.SequenceNr > 0")]
    [InlineData("Ledger.Apply uses an object without testing for its class", "_ => state,",
        "_ => state with { Total = JsonSerializer.Serialize(stored).Length },")]
    public void Where_the_code_hides_what_it_uses_the_whole_build_counts(
        string reason, string old, string next)
    {
        var hidden = HashOf("Account", old, next);

        Assert.Contains(reason, hidden.WholeBuildReason, StringComparison.Ordinal);
        Assert.NotEqual(hidden, HashOf("Account", old, next, "amount / 7", "amount / 8"));
    }

    [Fact]
    public void The_same_sources_give_the_same_hash_of_the_whole_build()
    {
        string[] edit = [Extra, "Extra(Paid paid) => ((dynamic)paid).Amount"];

        Assert.Equal(HashOf("Account", edit), HashOf("Account", edit));
    }

    [Fact]
    public void A_missing_library_does_not_prevent_the_start()
    {
        using var release = CompiledRelease.OfBankWithout("Library");

        Assert.Matches("cannot be read.*Library", release.HashOfAggregate("Account").WholeBuildReason);
    }

    [Fact]
    public void A_project_that_no_code_names_belongs_to_the_build() => Assert.Contains(
        new ApplicationBuild([typeof(Sweep).Assembly], others: []).OwnAssemblies,
        assembly => assembly.GetName().Name == "Shop");

    private static CodeHash HashOf(string aggregate, params string[] edits)
    {
        using var release = CompiledRelease.OfBank(edits);
        return release.HashOfAggregate(aggregate);
    }
}
