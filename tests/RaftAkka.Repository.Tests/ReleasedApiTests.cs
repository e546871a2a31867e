using System.IO.Compression;
using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// Programs written against the last release still compile and load. <c>api.zip</c> has that release's
/// reference assemblies and approved texts, so these tests need no Git history.
/// </summary>
public sealed partial class ReleasedApiTests : IDisposable
{
    private readonly SdkFolder _sdk = new();
    private readonly string _released;

    public ReleasedApiTests()
    {
        _released = _sdk.NewFolder("released");
        ZipFile.ExtractToDirectory(Checkout.PathOf("tests/compatibility/api.zip"), _released);
    }

    public void Dispose() => _sdk.Dispose();

    [Fact]
    [Needs(Need.Processes)]
    public void ApiCompat_finds_no_break_in_any_package()
    {
        Assert.NotEmpty(Directory.EnumerateFiles(_released, "*.dll"));

        Assert.Empty(_sdk.RunDotNet(
            "msbuild", Checkout.PathOf("tests/compatibility/ApiCompat.proj"), "-t:Compare", "-nologo",
            "-v:q", "-tl:off", $"-p:Released={_released}", $"-p:Current={FolderOf<RaftNode>()}",
            $"-p:Runtime={FolderOf<object>()}", $"-p:AspNet={FolderOf<HttpContext>()}").Trim());
    }

    // ApiCompat overlooks default values, 'this', 'params', 'required', nullability and [Obsolete].
    [Fact]
    public void Released_declarations_compile_as_before_and_without_warnings()
    {
        var files = Directory.GetFiles(_released, "*.approved.txt");
        var released = Declarations(files.SelectMany(File.ReadLines)).ToList();

        // A type may have moved. ApiCompat checks that its old assembly forwards it.
        var current = Declarations(Checkout.ProjectsWithCode.SelectMany(PublicApiTests.ApiOf)).ToList();
        var owners = released.Select(line => $"{line.Owner}{line.Text} / ").ToHashSet();

        var breaks = released.Except(current).Select(line => $"lost: {line.Owner}{line.Text}")
            .Concat(current.Except(released)
                .Where(line => owners.Contains(line.Owner) && BreaksBuilds().IsMatch(line.Text))
                .Select(line => $"added: {line.Owner}{line.Text}")).ToList();

        Assert.NotEmpty(released);
        Assert.True(breaks.Count == 0, $"This breaks released programs:\n{string.Join('\n', breaks)}");
    }

    // The owner of a line is the path of the less indented lines above it.
    private static IEnumerable<(string Owner, string Text)> Declarations(IEnumerable<string> lines)
    {
        var path = new List<string>();
        foreach (var line in lines.Where(line => line.Trim() is not ("" or "{" or "}")))
        {
            var text = MayChange().Replace(line.Trim(), "");
            path = [.. path.Take((line.Length - line.TrimStart().Length) / 4)];
            yield return (string.Concat(path), text);
            path.Add($"{text} / ");
        }
    }

    private static string FolderOf<T>() => Path.GetDirectoryName(typeof(T).Assembly.Location)!;

    // A type may gain interfaces, which ApiCompat checks, and a limit may get another value.
    [GeneratedRegex(@"(?<=^public .*\b(class|struct|interface) .*) : .*| \{ \}$|(?<= const .*Max) = .*")]
    private static partial Regex MayChange();

    [GeneratedRegex(@"^public required |^\[[\w.]+\.(Obsolete|Experimental|RequiresPreviewFeatures)\b")]
    private static partial Regex BreaksBuilds();
}
