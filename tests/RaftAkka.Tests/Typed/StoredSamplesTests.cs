using RaftAkka.TestKit;

namespace RaftAkka.Tests.Typed;

public sealed class StoredSamplesTests(TypedSystem typed) : IClassFixture<TypedSystem>, IDisposable
{
    private static readonly Mall.Placed Placed = new(30, ["gift"]);

    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-samples-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_new_sample_is_written_and_fails_once()
    {
        var samples = Samples().Add("placed", Placed).Add("paid", new Mall.Settled(1.50m));

        Assert.Equal(
            ["placed: the file is new", "paid: the file is new"],
            ProblemsOf(samples, typeof(Mall.Placed)).Select(problem => problem.Split(',')[0]));
        samples.Check(typed.System, typeof(Mall.Placed), typeof(Mall.Settled));
    }

    [Fact]
    public void A_class_without_a_sample_is_named()
    {
        Store("placed", "Shop.Placed", """{"Amount":30,"Labels":["gift"]}""");

        var problems = ProblemsOf(Samples().Add("placed", Placed), typeof(Mall.Event), typeof(Mall.Line));

        Assert.Contains("Settled has no sample. Add one, and run the test.", problems);
        Assert.Contains("Line has no sample. Add one, and run the test.", problems);
        Assert.DoesNotContain(problems, problem => problem.Contains("laced"));
    }

    [Fact]
    public void Each_sample_that_fails_is_named_and_no_file_is_rewritten()
    {
        Store("other", "Shop.Placed", """{"Amount":30,"Labels":["rush"]}""");
        Store("member", "Shop.Placed", """{"Amount":30,"Labels":["gift"],"Color":"red"}""");
        Store("renamed", "Shop.Ordered", "{}");
        Store("swapped", "Shop.Paid", """{"Amount":30}""");
        Store("forgotten", "Shop.Gone", "{}");
        File.WriteAllText(Path.Combine(_directory, "damaged.json"), "<<<<<<< HEAD");
        var before = Directory.GetFiles(_directory).Select(File.ReadAllText).ToList();
        var samples = Samples().Add("other", Placed).Add("member", Placed).Add("renamed", Placed)
            .Add("swapped", Placed).Add("damaged", Placed);

        Assert.Collection(
            ProblemsOf(samples, typeof(Mall.Placed)),
            problem => Assert.StartsWith("other: Placed.Labels[0] does not read as it was written", problem),
            problem => Assert.Matches("^member: .*Placed has no member 'Color'", problem),
            problem => Assert.Matches("^renamed: .*'Shop.Ordered'.*StoredName", problem),
            problem => Assert.StartsWith("swapped: Placed does not read as it was written", problem),
            problem => Assert.StartsWith("damaged: the file cannot be read", problem),
            problem => Assert.StartsWith("forgotten: the file has no value in the test", problem));
        Assert.Equal(before, Directory.GetFiles(_directory).Select(File.ReadAllText));
    }

    // Akka's JSON ignores the default of a parameter, and stores an enum as its number.
    [Theory]
    [InlineData("""{"$type":"Old.Shop+Placed, Old","Amount":{"$":"I30"},"Labels":["gift"]}""", "Quantity")]
    [InlineData("""{"$type":"Old.Shop+Line, Old","Text":"a","Size":1}""", "Size")]
    public void A_sample_in_the_json_of_akka_shows_a_changed_meaning(string json, string member)
    {
        object value = member == "Size" ? new Mall.Line("a", Mall.Size.Small) : Placed;
        new SampleFile(Serializer: 1, "", json).Save(Path.Combine(_directory, "old.json"));

        var problem = Assert.Single(ProblemsOf(Samples().Add("old", value), value.GetType()));

        Assert.Contains($".{member} does not read as it was written", problem);
    }

    [Fact]
    public void A_value_in_an_envelope_is_compared_too()
    {
        _ = ProblemsOf(Samples().Add("boxed", new Mall.Box<object>(Placed)), typeof(Mall.Box<object>));
        var changed = new Mall.Box<object>(Placed with { Amount = 31 });

        Samples().Add("boxed", new Mall.Box<object>(Placed)).Check(typed.System, typeof(Mall.Box<object>));
        Assert.Contains(
            "Box<Object>.Value.Amount does not read",
            Assert.Single(ProblemsOf(Samples().Add("boxed", changed), typeof(Mall.Box<object>))));
    }

    [Fact]
    public void A_value_that_does_not_come_back_gets_no_file()
    {
        var samples = Samples().Add("list", new AsRecord<IReadOnlyList<string>>(["gift"]));

        var problem = Assert.Single(ProblemsOf(samples, typeof(AsRecord<IReadOnlyList<string>>)));

        Assert.StartsWith("list: the value cannot be stored", problem);
        Assert.Empty(Directory.GetFiles(_directory));
    }

    [Fact]
    public void A_relative_folder_begins_at_the_source_file_or_above_the_output()
    {
        var source = Path.Combine(_directory, "Tests.cs");
        File.WriteAllText(source, "");

        Assert.Equal(Path.Combine(_directory, "Samples"), SampleFile.FindDirectory("Samples", source));
        Assert.True(Directory.Exists(SampleFile.FindDirectory("Typed", "/_/tests/Tests.cs")));
        Assert.Throws<DirectoryNotFoundException>(() => SampleFile.FindDirectory("Lost", "/_/Tests.cs"));
    }

    [Fact]
    public void A_name_that_is_no_file_of_its_own_is_refused()
    {
        Assert.Throws<ArgumentException>(() => Samples().Add("../placed", Placed));
        Assert.Throws<ArgumentException>(() => Samples().Add("placed", Placed).Add("Placed", Placed));
    }

    [Fact]
    public void A_sample_whose_name_has_got_other_capitals_keeps_its_file()
    {
        Store("Placed", "Shop.Placed", """{"Amount":31,"Labels":["gift"]}""");

        var problem = Assert.Single(ProblemsOf(Samples().Add("placed", Placed), typeof(Mall.Placed)));

        Assert.StartsWith("placed: Placed.Amount does not read as it was written", problem);
    }

    private StoredSamples Samples() => new(_directory);

    private void Store(string name, string manifest, string json) =>
        new SampleFile(4713, manifest, json + Trips.End).Save(SampleFile.PathOf(_directory, name));

    private IReadOnlyList<string> ProblemsOf(StoredSamples samples, params Type[] storedTypes) =>
        Assert.Throws<StoredSamplesException>(() => samples.Check(typed.System, storedTypes)).Problems;
}
