using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Finds event adapters that are bound only to another, unused journal plugin. Our journal would store the
/// events without their tags, and that cannot be repaired later.
/// </summary>
internal static class UnusedAdapters
{
    private const string Journals = "akka.persistence.journal";
    private const string AutoStart = $"{Journals}.auto-start-journals";

    /// <param name="config">The application's settings.</param>
    /// <param name="plugin">The path of our journal. Only the default journal is checked.</param>
    public static IEnumerable<string> Mistakes(Config config, string plugin)
    {
        if (config.GetString($"{Journals}.plugin") != plugin) return [];

        var ours = config.GetValue(plugin);
        var selected = TextsOf(config.GetValue(AutoStart))
            .Concat(TextsOf(config.GetValue("akka.cluster.sharding.journal-plugin-id")));
        return
            from journal in config.GetValue(Journals).GetObject().Items
            let path = $"{Journals}.{journal.Key}"
            where !selected.Contains(path) && ClassAt(journal.Value, "class") != ClassAt(ours, "class")
            let missing = BoundIn(journal.Value).Except(BoundIn(ours)).ToList()
            where missing.Count > 0
            select $"{path} has event adapters that the default journal {plugin} lacks: "
                + $"{string.Join(", ", missing)}. They neither tag nor convert its events. Move them to its "
                + $"section, or add them with the option Journal. If actors still use {path}, list it in "
                + $"{AutoStart}.";
    }

    /// <summary>Whether the journal with that path has any adapter.</summary>
    public static bool HasBound(ActorSystem system, string plugin) =>
        BoundIn(system.Settings.Config.GetValue(plugin)).Any();

    private static IEnumerable<string> BoundIn(HoconValue? journal) =>
        HoconTree.Leaves(HoconTree.Find(journal, "event-adapter-bindings"), "")
            .SelectMany(binding => TextsOf(binding.Value))
            .Select(name => ClassAt(HoconTree.Find(journal, "event-adapters"), name))
            .OfType<string>();

    // Drops the assembly name, which HOCON and Akka.Hosting spell differently.
    private static string? ClassAt(HoconValue? section, string key) =>
        section?.GetObject()?.GetKey(key)?.GetString()?.Split(',')[0].Trim();

    private static IEnumerable<string> TextsOf(HoconValue? value) =>
        value?.GetString() is { } text ? [text] : value?.GetStringList().OfType<string>() ?? [];
}
