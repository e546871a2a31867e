using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace RaftAkka.Repository.Tests;

/// <summary>The settings reference says what the .conf files in src say.</summary>
public sealed class SettingsReferenceTests
{
    private static readonly MarkdownPage Page = MarkdownPage.Read("docs/reference/settings-reference.md");

    [Fact]
    [Needs(Need.Processes)]
    public void It_is_up_to_date()
    {
        using var folder = new SdkFolder();
        var fresh = Path.Combine(folder.NewFolder("docs"), "fresh.md");

        folder.Run("bash", Checkout.PathOf(".ci/settings-reference"), fresh);

        Assert.True(
            File.ReadAllText(fresh) == Page.Text,
            $"{Page} is stale. Run .ci/settings-reference, and commit it.");
    }

    // The generator reads lines. Akka's parser notices if it misreads a file.
    [Fact]
    public void It_has_every_key_with_its_default()
    {
        var shown = Page.Text.Split('\n').Where(line => line.Contains("`** = `", StringComparison.Ordinal))
            .Select(line => line.Split('`')).SelectMany(parts => Settings($"{parts[1]} = {parts[3]}"));
        var defined = Checkout.Files(Checkout.PathOf("src"), ".conf")
            .SelectMany(file => Settings(File.ReadAllText(file)));

        Assert.Equal(defined.Order(StringComparer.Ordinal), shown.Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> Settings(string hocon) =>
        Settings("", ConfigurationFactory.ParseString(hocon).Root);

    private static IEnumerable<string> Settings(string key, HoconValue value) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Settings($"{key}.{item.Key}", item.Value))
        : [$"{key} = {value}"];
}
