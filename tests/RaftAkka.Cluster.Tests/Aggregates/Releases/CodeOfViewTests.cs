using RaftAkka.Typed.Code;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>A view shares the walk of <see cref="CodeHashTests"/>, but has other roots.</summary>
[Needs(Need.RealTime)]
public sealed class CodeOfViewTests
{
    private const string Booking = "row.Total += paid.Amount";
    private const string Column = "model.Entity<Row>().Property(row => row.Code)";

    private const string Services = "// The services.";
    private const string First = "// The first type.";
    private const string Writer = "public class RowWriter : IErasingViewHandler<Rows>\n{";

    private static readonly Lazy<CodeHash> Original = new(() => HashOf());

    [Theory]
    [InlineData("the handler", Booking, "row.Total += 2 * paid.Amount")]
    [InlineData("the erase", "row.Id == id", "row.Code == id")]
    [InlineData("a row's setter", "_total = value", "_total = -value")]
    [InlineData("a converter's method", "PadLeft(59)", "PadLeft(60)")]
    [InlineData("an override of the context", "SaveChanges() + 53", "SaveChanges() + 54")]
    [InlineData("an event's default", "= \"none\"", "= \"nothing\"")]
    [InlineData("the upcaster", "new Paid(10,", "new Paid(11,")]
    [InlineData("an adapter", "2 * twice.Amount", "3 * twice.Amount")]
    public void A_relevant_edit_changes_the_hash(string what, string old, string next)
    {
        var edited = HashOf(old, next);

        Assert.Null(Original.Value.WholeBuildReason ?? edited.WholeBuildReason);
        Assert.True(edited != Original.Value, $"The hash has missed {what}.");
    }

    [Theory]
    [InlineData("a query", "row.Total > 47", "row.Total > 48")]
    [InlineData("an index in an attribute", "[Index(nameof(Total))]", "[Index(nameof(Code))]")]
    [InlineData("an index in the model", Column, $"model.Entity<Row>().HasIndex(row => row.Label); {Column}")]
    [InlineData("an Apply", "37 * amount", "38 * amount")]
    public void An_irrelevant_edit_keeps_the_hash(string what, string old, string next) =>
        Assert.True(HashOf(old, next) == Original.Value, $"The hash has changed with {what}.");

    [Fact]
    public void The_code_that_creates_a_converters_object_counts()
    {
        Assert.NotEqual(HashOf(Column, Hiding(shift: 1)), HashOf(Column, Hiding(shift: 2)));

        static string Hiding(int shift) => $"var cipher = new Cipher({shift}); model.Entity<Row>()"
            + $".Property(row => row.Label).HasConversion(text => cipher.Hide(text), text => text); {Column}";
    }

    [Fact]
    public void A_handler_behind_an_interface_counts_as_its_only_class()
    {
        var original = OfInterface();

        Assert.Null(original.WholeBuildReason);
        Assert.NotEqual(original, OfInterface(Booking, "row.Total += 2 * paid.Amount"));
        Assert.Equal(original, OfInterface("37 * amount", "38 * amount"));

        static CodeHash OfInterface(params string[] edits)
        {
            using var release = CompiledRelease.OfBank(
            [
                Writer, "public interface IWriter : IViewHandler<Rows>; public class RowWriter : IWriter {",
                Services, "services.AddScoped<IWriter, RowWriter>();", .. edits,
            ]);
            return release.HashOfView("Rows", "IWriter");
        }
    }

    [Fact]
    public void The_registration_that_chooses_among_several_handlers_counts()
    {
        Assert.NotEqual(Choosing("RowWriter"), Choosing("Idle"));
        Assert.Matches("RowWriter is registered", Choosing("Idle").WholeBuildReason);

        static CodeHash Choosing(string chosen) => HashOf(
            First,
            "public class Idle : RowWriter, IViewHandler<Rows> { Task IViewHandler<Rows>.HandleAsync("
            + "EventEnvelope envelope, Rows rows, CancellationToken token) => Task.CompletedTask; }",
            Services, $"services.AddScoped<RowWriter, {chosen}>();");
    }

    [Fact]
    public void The_factory_that_sets_a_handlers_property_counts()
    {
        Assert.NotEqual(Scaling(by: 2), Scaling(by: 3));

        static CodeHash Scaling(int by) => HashOf(
            Writer, $"{Writer} public int Scale {{ get; init; }}", Booking, $"{Booking} * Scale",
            Services, $"services.AddScoped(_ => new RowWriter {{ Scale = {by} }});");
    }

    [Fact]
    public void A_registration_alone_changes_nothing() =>
        Assert.Equal(Original.Value, HashOf(Services, "services.AddScoped<RowWriter>();"));

    [Fact]
    public void A_view_that_stores_any_event_depends_on_the_whole_build_unless_it_lists_its_events()
    {
        using var audit =
            CompiledRelease.OfBank(Booking, "row.Label = JsonSerializer.Serialize(envelope.Event)");

        Assert.Matches(
            "RowWriter.HandleAsync uses an object", audit.HashOfView("Rows", "RowWriter").WholeBuildReason);
        Assert.Null(audit.HashOfView("Rows", "RowWriter", "BankEvent").WholeBuildReason);
    }

    [Fact]
    public void In_the_template_a_route_or_a_comment_changes_no_hash()
    {
        var original = OfTemplate();

        Assert.All(original, hash => Assert.Null(hash.WholeBuildReason));
        Assert.Equal(original, OfTemplate(
            "app.MapGet(\"/orders\", ListAsync);", "app.MapGet(\"/all\", (int page) => new { page });",
            "// The deadline.", "\n// The end."));
        Assert.Equal(
            [true, false, false],
            OfTemplate("Paid => state with { Status = OrderStatus.Paid }", "Paid => state")
                .Zip(original, (one, other) => one != other));

        static CodeHash[] OfTemplate(params string[] edits)
        {
            using var shop = CompiledRelease.OfTemplate(edits);
            return
            [
                shop.HashOfAggregate("Order"), shop.HashOfAggregate("Customer"),
                shop.HashOfView("OrderList", "OrderListHandler"),
            ];
        }
    }

    private static CodeHash HashOf(params string[] edits)
    {
        using var release = CompiledRelease.OfBank(edits);
        return release.HashOfView("Rows", "RowWriter");
    }
}
