using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>
/// <see cref="StoredFormat.All"/> has a sample of every version of every format, so that
/// <see cref="FormatReadersTests"/> gives each to all its readers. A new version fails here until it has one.
/// </summary>
[Collection(nameof(SharedSamples))]
public sealed partial class StoredFormatTests(FormatSamples samples)
{
    // A request's version is its feature level plus 1.
    private const string FeatureLevelMax = "FeatureLevelMax";

    private static readonly string[] WithoutSample =
    [
        // Its constant is an errno.
        "ProgramStart",

        // Servers keep a reply as opaque bytes, and only the client that asked reads it.
        "Reply",

        // It only reads what releases before 0.5.0 wrote.
        "UnlabeledBackup",

        // A logged digest of another version is not compared, and nothing else reads one.
        "ValueHash",
    ];

    private static readonly Lazy<ILookup<string, int>> Declared = new(FindConstants);

    public static TheoryData<string> Formats => [.. StoredFormat.All.Select(format => format.Name)];

    public static TheoryData<string> OfThisBuild => [.. FormatSamples.OfThisBuild];

    [Fact]
    public void Each_type_with_a_version_belongs_to_a_format()
    {
        var owners = StoredFormat.All.SelectMany(format => format.Owners).Concat(WithoutSample);

        Assert.Equal(owners.Order(), Declared.Value.Select(type => type.Key).Order());
    }

    [Theory, MemberData(nameof(Formats))]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Each_version_that_the_code_declares_has_its_sample(string name)
    {
        var format = StoredFormat.All.Single(one => one.Name == name);

        Assert.All(format.Owners, owner => Assert.Equal(format.Samples.Length, Declared.Value[owner].Max()));
        foreach (var (index, sample) in format.Samples.Index())
        {
            if (sample is null) continue;

            using var fixture = await samples.OpenAsync(sample);
            Assert.Contains(index + 1, format.VersionsIn(new StoredBytes(fixture)));
        }
    }

    // This also finds a new version that has no constant.
    [Theory, MemberData(nameof(OfThisBuild))]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task This_build_writes_no_version_without_a_sample(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);
        var bytes = new StoredBytes(fixture);

        Assert.All(StoredFormat.All, format => Assert.All(
            format.VersionsIn(bytes),
            version => Assert.NotNull(format.Samples.ElementAtOrDefault(version - 1))));
    }

    private static ILookup<string, int> FindConstants() =>
        Directory.GetFiles(AppContext.BaseDirectory, "RaftAkka*.dll")
            .Where(file => !Path.GetFileName(file).Contains("Test", StringComparison.Ordinal))
            .SelectMany(file => Assembly.Load(Path.GetFileNameWithoutExtension(file)).GetTypes())
            .Where(type => !type.IsEnum)
            .SelectMany(type => type.GetFields(
                BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Where(field => field.IsLiteral && field.FieldType.IsPrimitive && Version().IsMatch(field.Name))
            .ToLookup(field => field.DeclaringType!.Name, VersionOf);

    private static int VersionOf(FieldInfo constant) =>
        Convert.ToInt32(constant.GetRawConstantValue(), CultureInfo.InvariantCulture)
        + (constant.Name == FeatureLevelMax ? 1 : 0);

    [GeneratedRegex($"(Version|Format|{FeatureLevelMax})(?!.*(At|Offset|Bytes|FieldNumber)$)")]
    private static partial Regex Version();
}
