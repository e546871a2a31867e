using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting;
using RaftAkka.Persistence.Storage;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Connections;

/// <summary>What a journal's section asks for.</summary>
/// <param name="Server">The server in this process; null if there is none.</param>
/// <param name="Client">The client.</param>
/// <param name="IsEmbedded">Whether the server is alone, and has no port.</param>
internal sealed record JournalPlan(ServerPlan? Server, ClientPlan Client, bool IsEmbedded)
{
    // Beside those in Akka's fallback section.
    private static readonly string[] PluginKeys =
    [
        "config-file", "event-adapters", "event-adapter-bindings", "auto-initialize",
        "max-concurrent-recoveries",
    ];

    /// <summary>Whether a section says where the journal is.</summary>
    public static bool IsSet(Config? section) => section is not null
        && (HasText(section, "data-directory") || HasText(section, "config-file") || section.HasPath("members")
            || section.HasPath("client.seeds"));

    /// <param name="application">The application's configuration.</param>
    /// <param name="plugin">The path of the journal's section.</param>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static JournalPlan Read(Config application, string plugin)
    {
        var owner = $"The section {plugin}, which is read like the section raft";
        var section = application.GetConfig(plugin) ?? Config.Empty;
        var (mistakes, warnings) = (new List<string>(), new List<string>());
        var path = section.GetString("config-file");
        var file = HoconFile.Load(path, mistakes, warnings);
        var config = RaftSection(section).WithFallback(file).WithFallback(JournalDefaults.Raft)
            .WithFallback($"akka.loglevel = {application.GetString("akka.loglevel")}");
        var directory = config.GetString("raft.data-directory", "");
        if (directory.Length > 0 && !HasText(section, "data-directory"))
            directory = Path.Combine(RaftConfigFile.HomeOf(path), directory);
        if (mistakes.Count == 0) mistakes.AddRange(MistakesOfKind(config.GetConfig("raft")));
        SettingRules.Require(owner, mistakes);

        var isEmbedded = directory.Length > 0 && !HasItems(config, "raft.members");
        var server = directory.Length == 0 ? null : ReadServer(config, directory, isEmbedded, mistakes);
        SettingRules.Require(owner, mistakes);

        var options = new RaftClientOptions();
        if (server is null && !HasItems(config, "raft.client.seeds"))
            foreach (var member in config.GetValue("raft.members").GetArray())
                options.Seeds.Add(HoconTree.Find(member, "address")?.GetString() ?? "");
        var client = server is null
            ? ClientPlan.ForOwnSystem(options, "raft", server: null, mistakes, config)
            : ClientPlan.ForOwnSystem(options, server.Settings.Group.Value, server, mistakes);
        SettingRules.Require(owner, mistakes);
        return new JournalPlan(server, client! with { Warnings = [.. warnings, .. client.Warnings] }, isEmbedded);
    }

    private static ServerPlan? ReadServer(Config config, string directory, bool isEmbedded, List<string> mistakes)
    {
        var options = new RaftOptions { DataDirectory = directory, StateMachine = () => new JournalMachine() };
        if (isEmbedded)
        {
            options.Server = HasText(config, "raft.id") ? config.GetString("raft.id") : "n1";
            options.Members[options.Server] = EmbeddedAddress.Placeholder;
        }

        return ServerPlan.ForOwnSystem(options, "raft", mistakes, config);
    }

    // A node that was meant to use a cluster must not start a journal of its own.
    private static IEnumerable<string> MistakesOfKind(Config raft)
    {
        var (hasMembers, hasSeeds) = (HasItems(raft, "members"), HasItems(raft, "client.seeds"));
        if (!HasText(raft, "data-directory"))
        {
            if (HasText(raft, "id"))
                yield return "id is set, but data-directory is not. Set it for a server, or remove id for a client.";
            else if (!hasMembers && !hasSeeds)
                yield return "The journal has no place. Set data-directory for an embedded server, or client.seeds "
                    + "for the servers of a cluster.";
        }
        else if (!hasMembers)
        {
            var joins = Units.TryBoolean(raft.GetString("join") ?? "", out var isOn) && isOn;
            if (hasSeeds || joins || HasText(raft, "listen") || HasText(raft, "listen-clients"))
                yield return "data-directory without members starts an embedded server, which has no port and no "
                    + "use for client.seeds, join or listen. Set id and members for a server of a cluster, or remove "
                    + "data-directory for a client.";
        }
    }

    // Every other key is left in, so that a misspelt one is a mistake.
    private static Config RaftSection(Config section)
    {
        if (section.IsEmpty) return Config.Empty;

        var ofAkka = Akka.Persistence.Persistence.DefaultConfig()
            .GetValue("akka.persistence.journal-plugin-fallback").GetObject().Items;
        var raft = HoconTree.EmptySection();
        foreach (var (key, value) in section.Root.GetObject().Items)
            if (!PluginKeys.Contains(key) && !ofAkka.ContainsKey(key))
                raft.GetObject().Items[key] = value;
        return raft.AtKey("raft");
    }

    private static bool HasText(Config config, string key) => !string.IsNullOrEmpty(config.GetString(key));

    // A value of another type counts, so that its reader reports it.
    private static bool HasItems(Config config, string key) =>
        config.GetValue(key) is { } value && (value.IsObject() || value.IsString() || value.GetArray().Count > 0);
}
