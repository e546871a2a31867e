using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace RaftAkka.Repository.Tests;

/// <summary>The settings reference says what the .conf files in src say.</summary>
public sealed class SettingsReferenceTests
{
    private static readonly MarkdownPage Page = MarkdownPage.Read("docs/reference/settings-reference.md");

    [Fact]
    public void It_is_up_to_date()
    {
        using var folder = new SdkFolder();
        var fresh = Path.Combine(folder.NewFolder("docs"), "fresh.md");

        folder.Run("bash", Repository.PathOf(".ci/settings-reference"), fresh);

        Assert.True(
            File.ReadAllText(fresh) == Page.Text,
            $"{Page} is stale. Run .ci/settings-reference, and commit it.");
    }

    // The generator reads lines. Akka's parser notices if it misreads a file.
    [Fact]
    public void It_has_every_key_with_its_default()
    {
        var shown = Page.Text.Split("\n## ").Skip(1).Select(section => section.Split('\n')).ToDictionary(
            lines => lines[0],
            lines => string.Join('\n', lines.Where(line => line.Contains("`** = `", StringComparison.Ordinal))
                .Select(line => line.Split('`')).Select(parts => $"{parts[1]} = {parts[3]}")));

        Assert.All(Repository.Files(Repository.PathOf("src"), ".conf"), file =>
            Assert.Equal(Settings(File.ReadAllText(file)), Settings(shown[Repository.Shown(file)])));
    }

    private static List<string> Settings(string hocon) =>
        [.. Settings("", ConfigurationFactory.ParseString(hocon).Root).Order(StringComparer.Ordinal)];

    private static IEnumerable<string> Settings(string key, HoconValue value) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Settings($"{key}.{item.Key}", item.Value))
        : [$"{key} = {value}"];
}
