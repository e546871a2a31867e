using System.Runtime.Serialization;
using System.Text;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

[Needs(Need.Processes | Need.LongRun)]
public sealed class FSharpUnionTests(TypedSystem typed, CompiledUnions unions)
    : IClassFixture<TypedSystem>, IClassFixture<CompiledUnions>
{
    private static readonly string[] ChangedCases = ["Renamed", "Wider", "Reused", "ReusedWithoutEquality"];

    [Fact]
    public void Each_version_reads_the_cases_that_it_has_and_refuses_the_others_by_name()
    {
        var all = UnionVersion.In(unions.Assembly).Where(one => !ChangedCases.Contains(one.Name))
            .ToDictionary(one => one, SerializerOf);

        var faults =
            from writer in all.Keys
            from name in writer.Cases
            from value in (object[])[writer.Make(name), writer.Hold(name), writer.Spare(name)]
            let stored = StoredEvent.Of(value, all[writer])
            from reader in all.Keys
            where reader.Type.IsGenericType == writer.Type.IsGenericType
                && reader.Type.IsValueType == writer.Type.IsValueType
            let fault = FaultOf(value, name, () => stored.ReadBy(all[reader]), reader.Cases.Contains(name))
            where fault is not null
            select $"{writer.Name}.{name} for {reader.Name}: {fault}";

        var found = faults.ToList();
        Assert.True(found is [], string.Join('\n', found));
    }

    [Theory]
    [InlineData("Resumed", "Continued()")]
    [InlineData("Opened", "Begun(a)")]
    public void An_attribute_keeps_the_name_of_a_case(string name, string expected) =>
        Assert.Equal(expected, Read(Write("Five", name), "Renamed"));

    [Theory]
    [InlineData("Renamed", "Continued", "Continued")]
    [InlineData("Renamed", "Begun", "Begun")]
    [InlineData("Three", "Resumed", "Continued")]
    [InlineData("Five", "Opened", "Begun")]
    [InlineData("Reused", "Resumed", "Resumed")]
    [InlineData("Reused", "Opened", "Opened")]
    public void A_kept_name_holds_when_a_new_case_has_it_in_the_code(string writer, string name, string now)
    {
        var reused = Version("Reused");
        using var release = new TypedRelease(reused.Options);
        var held = StoredEvent.Of(Version(writer).Hold(name), SerializerOf(Version(writer)));

        Assert.Equal(reused.Make(now), release.Read(Write(writer, name)));
        Assert.Equal(reused.Hold(now), release.Read(held));
        Assert.Empty(release.Warnings);
    }

    [Fact]
    public void Two_cases_with_one_stored_name_warn_at_the_start_and_at_a_read()
    {
        using var release = new TypedRelease(Version("TakenName").Options);
        Assert.Matches("Continued and Resumed .*'Resumed'", Assert.Single(release.Warnings));

        release.Read(Write("Renamed", "Continued"));

        Assert.Contains("'Resumed' fits Continued and Resumed", Assert.Single(release.Warnings.Skip(1)));
    }

    [Fact]
    public void No_other_union_has_twins() => Assert.Equal(
        "TakenName.Change",
        Assert.Single(unions.Assembly.GetTypes(), type => FSharpUnion.Twins(type).Any()).FullName);

    [Theory]
    [InlineData("Four.Suspended", "Renamed", "Paused()", "no case 'Suspended'")]
    [InlineData("Four.Resumed", "Reused", "Continued()", "fits Resumed and Continued")]
    [InlineData("Four.Opened", "Reused", "Opened(a)", "fits Opened and Begun")]
    [InlineData("ThreeWithoutEquality.Resumed", "ReusedWithoutEquality", "Resumed()", "fits Resumed and")]
    public void A_name_of_the_compiler_that_fits_no_single_case_warns_once(
        string sample, string version, string expected, string warning)
    {
        using var release = new TypedRelease(Version(version).Options);

        release.Read(StoredEvent.OfRelease050[sample]);

        Assert.Equal(expected, UnionVersion.Show(release.Read(StoredEvent.OfRelease050[sample])));
        Assert.Contains(warning, Assert.Single(release.Warnings));
    }

    [Theory]
    [InlineData("TwoNames", "Resumed")]
    [InlineData("Three", "Resumed")]
    [InlineData("Three", "Tagged")]
    [InlineData("Four", "Resumed")]
    [InlineData("Four", "Tagged")]
    [InlineData("StructOfThree", "Resumed")]
    [InlineData("StructOfThree", "Opened")]
    [InlineData("ThreeWithoutEquality", "Resumed")]
    public void What_release_050_wrote_reads_and_only_lacks_the_name(string version, string name)
    {
        var (old, now) = (StoredEvent.OfRelease050[$"{version}.{name}"], Write(version, name));

        Assert.Equal(UnionVersion.Show(Version(version).Make(name)), Read(old, version));
        var member = $"\"$case?\": \"{name}\"";
        Assert.Equal(old, now with { Text = now.Text.Replace($"{member},", "").Replace($",{member}", "") });
    }

    [Theory]
    [InlineData("Four.Resumed", "Five", "Resumed()")]
    [InlineData("Four.Opened", "Five", "Opened(a)")]
    [InlineData("Three.Resumed", "Five", "Resumed()")]
    [InlineData("Four.Suspended", "Renamed", "Paused()")]
    [InlineData(
        "Four.Opened.held", "Five", "(Opened(a), Some(Opened(a)), Cons(Opened(a), Empty()), Opened(a))")]
    public void What_release_050_wrote_reads_by_a_known_name_or_else_by_number(
        string sample, string version, string expected) =>
        Assert.Equal(expected, Read(StoredEvent.OfRelease050[sample], version));

    [Fact]
    public void A_command_has_the_bytes_of_release_050()
    {
        var four = Version("Four");

        var bytes = JsonStateMachineCodec.Default.EncodeRequest(four.Make("Resumed"), four.Type);

        Assert.Equal(StoredEvent.OfRelease050["Four.Resumed"].Text, Encoding.UTF8.GetString(bytes));
    }

    // The reader of commands knows no names of cases, just as release 0.5.0.
    [Fact]
    public void A_reader_that_skips_the_name_does_not_take_it_for_a_dropped_field()
    {
        var bytes = Encoding.UTF8.GetBytes(Write("Four", "Opened").Text);
        var wider = Version("Wider").Make("Opened").GetType();

        var read = JsonStateMachineCodec.Default.Decode(new(bytes), wider, new ReadGoal(ValueRole.Request));

        Assert.Equal("Opened(a, )", UnionVersion.Show(read));
    }

    private static string? FaultOf(object written, string name, Func<object> read, bool isKnown)
    {
        try
        {
            var shown = UnionVersion.Show(read());
            return shown == UnionVersion.Show(written) ? null : shown;
        }
        catch (SerializationException refusal)
        {
            return isKnown || !refusal.Message.Contains(name) ? refusal.Message : null;
        }
    }

    private UnionVersion Version(string name) => new(unions.Assembly, name);

    private TypedValueSerializer SerializerOf(UnionVersion version) =>
        new(typed.System, new ValueNames(version.Options));

    private StoredEvent Write(string version, string name) =>
        StoredEvent.Of(Version(version).Make(name), SerializerOf(Version(version)));

    private string Read(StoredEvent stored, string version) =>
        UnionVersion.Show(stored.ReadBy(SerializerOf(Version(version))));
}
