using System.Globalization;
using System.Text.Json;
using NodaTime;
using RaftAkka.Persistence.Shapes;

namespace RaftAkka.Persistence.Tests.Shapes;

public sealed class ClassShapeTests(Releases releases) : IClassFixture<Releases>
{
    // The catalog stores these. Never edit them: another format needs another version.
    private const string OfTypedValues = """
        {"Version":1,"Types":[{"Name":"Odd.Recorded","Kind":"object","Members":[
        {"Name":"At","Type":1,"Default":null,"LacksDefault":true},
        {"Name":"Fee","Type":2,"Default":null,"LacksDefault":true},
        {"Name":"Id","Type":3,"Default":null,"LacksDefault":true},
        {"Name":"Images","Type":4,"Default":null,"LacksDefault":true},
        {"Name":"Options","Type":5,"Default":{"retries":3}},
        {"Name":"Shipping","Type":6,"Default":null,"LacksDefault":true},
        {"Name":"Tags","Type":7,"Default":["a","b"]},
        {"Name":"Tax","Type":8,"Default":1.5,"MayBeRemoved":true}]},
        {"Name":"Instant","Kind":"object","Members":[{"Name":"duration","Type":9,"Library":"NodaTime"}]},
        {"Name":"Was.Fee","Kind":"object","Members":[
        {"Name":"Amount","Type":8,"Default":0,"LacksDefault":true},
        {"Name":"Label","Type":3,"Default":null,"LacksDefault":true}],
        "Instances":{"Late":{"$static":"Late","amount":5,"label":"late"},"Lost":{"$static":"Lost","amount":20,
        "label":"lost"}}},
        {"Name":"String","Kind":"string"},
        {"Name":"Dictionary\u003CColor, Byte[]\u003E","Kind":"collection","Key":10,"Item":11},
        {"Name":"Was.Options","Kind":"object","Members":[{"Name":"Retries","Type":12,"Default":3}]},
        {"Name":"Was.Shipping","Kind":"object","Subtypes":{"Parcel":13}},
        {"Name":"HashSet\u003CString\u003E","Kind":"collection","Item":3},{"Name":"Decimal","Kind":"other"},
        {"Name":"Duration","Kind":"object","Members":[
        {"Name":"days","Type":12,"JsonName":"Days","Library":"NodaTime"},
        {"Name":"nanoOfDay","Type":14,"JsonName":"NanosecondOfDay","Library":"NodaTime"}]},
        {"Name":"Was.Color","Kind":"enum","Numbers":{"Green":1,"Red":0}},{"Name":"Byte[]","Kind":"bytes"},
        {"Name":"Int32","Kind":"other"},{"Name":"Was.Parcel","Kind":"object","Members":[
        {"Name":"Weight","Type":12,"Default":0}]},{"Name":"Int64","Kind":"other"}]}
        """;

    private const string OfAkkaJson = """
        {"Version":1,"Types":[{"Name":"Odd.Recorded","Kind":"object","Members":[
        {"Name":"At","Type":1,"Default":null,"LacksDefault":true,"MayBeOmitted":true},
        {"Name":"Fee","Type":2,"Default":null,"LacksDefault":true,"MayBeOmitted":true},
        {"Name":"Id","Type":3,"Default":null,"LacksDefault":true,"MayBeOmitted":true},
        {"Name":"Images","Type":4,"Default":null,"LacksDefault":true,"MayBeOmitted":true},
        {"Name":"Labels","Type":5,"Default":["a","b"],"MayBeOmitted":true},
        {"Name":"Options","Type":6,"Default":{"retries":3},"MayBeOmitted":true},
        {"Name":"Shipping","Type":7,"Default":null,"LacksDefault":true,"MayBeOmitted":true},
        {"Name":"Tax","Type":8,"Default":0,"IgnoredDefault":1.5,"MayBeOmitted":true,"MayBeRemoved":true}]},
        {"Name":"Instant","Kind":"other"},{"Name":"Was.Fee","Kind":"object","Members":[
        {"Name":"Amount","Type":8,"Default":0,"LacksDefault":true,"MayBeOmitted":true},
        {"Name":"Label","Type":3,"Default":null,"LacksDefault":true,"MayBeOmitted":true}]},
        {"Name":"String","Kind":"string"},
        {"Name":"Dictionary\u003CColor, Byte[]\u003E","Kind":"collection","Key":9,"Item":10},
        {"Name":"HashSet\u003CString\u003E","Kind":"collection","Item":3},
        {"Name":"Was.Options","Kind":"object","Members":[
        {"Name":"Retries","Type":11,"Default":0,"IgnoredDefault":3,"MayBeOmitted":true}]},
        {"Name":"Was.Shipping","Kind":"object","Subtypes":{"Parcel":12}},{"Name":"Decimal","Kind":"other"},
        {"Name":"Object","Kind":"other"},{"Name":"Byte[]","Kind":"bytes"},{"Name":"Int32","Kind":"other"},
        {"Name":"Was.Parcel","Kind":"object","Members":[
        {"Name":"Weight","Type":11,"Default":0,"MayBeOmitted":true}]}]}
        """;

    [Theory]
    [InlineData(true, OfTypedValues, "eef8b108f9c3135c5036de38d8f43448")]
    [InlineData(false, OfAkkaJson, "5c9c42becc9833d29e685302383e430e")]
    public void A_shape_has_its_recorded_json_and_hash(bool isTyped, string lines, string hash)
    {
        var json = lines.ReplaceLineEndings("");

        var shape = releases.Of(isTyped).ShapeOf(typeof(Odd.Recorded));

        Assert.Equal(json, JsonSerializer.Serialize(shape));
        Assert.Equal(hash, shape.Hash);
        Assert.Equal(hash, JsonSerializer.Deserialize<ClassShape>(json)!.Hash);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_default_that_varies_is_not_part_of_a_shape(bool isTyped) => Assert.Equal(
        ["Constant"],
        releases.Of(isTyped).ShapeOf(typeof(Odd.Varying)).Types[0].Members!
            .Where(member => member.Default.ValueKind != JsonValueKind.Undefined)
            .Select(member => member.Name));

    [Fact]
    public void A_shape_is_the_same_in_every_culture()
    {
        var usual = releases.Typed.ShapeOf(typeof(Odd.Formatted));
        var before = CultureInfo.CurrentCulture;
        var withComma = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        withComma.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = withComma;
        try
        {
            Assert.Equal(usual.Hash, releases.Typed.ShapeOf(typeof(Odd.Formatted)).Hash);
            Assert.Same(withComma, CultureInfo.CurrentCulture);
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    [Theory]
    [InlineData(typeof(Odd.Touchy))]
    [InlineData(typeof(Odd.Cyclic))]
    [InlineData(typeof(Odd.Live))]
    [InlineData(typeof(Odd.Mixed))]
    [InlineData(typeof(Odd.Varying))]
    [InlineData(typeof(Odd.ISource))]
    [InlineData(typeof(Was.Box<>))]
    [InlineData(typeof(Span<int>))]
    [InlineData(typeof(string))]
    public void An_odd_class_has_a_shape_that_agrees_with_itself(Type type) =>
        Assert.All([releases.Typed, releases.AkkaJson], release =>
        {
            Assert.Equal(release.ShapeOf(type).Hash, release.ShapeOf(type).Hash);
            Assert.Empty(release.Risks(type, type));
        });

    // System.Text.Json never finishes with such a class, so only Akka's JSON can have stored it.
    [Fact]
    public void A_class_that_reaches_ever_more_types_has_a_shape() =>
        Assert.InRange(releases.AkkaJson.ShapeOf(typeof(Odd.Endless<int>)).Types.Count, 2, 200);

    [Fact]
    public void A_shape_lists_the_assemblies_of_its_types() => Assert.Equal(
        [typeof(Was).Assembly, typeof(LocalDate).Assembly],
        releases.Typed.ShapeOf(typeof(Was.Box<List<LocalDate>>)).Assemblies);

    [Fact]
    public void Another_serializer_has_no_shapes() =>
        Assert.Null(ClassShape.Of(typeof(Was.Invoice), serializer: 4, releases.Typed.Payloads));

    [Fact]
    public void A_shape_of_a_later_format_is_skipped()
    {
        var later = releases.Typed.ShapeOf(typeof(Was.Invoice)) with { Version = 2 };

        Assert.Empty(releases.Typed.Risks(typeof(Now.Invoice), [later]));
    }
}
