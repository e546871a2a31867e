using Akka.Configuration;

namespace RaftAkka.Settings;

/// <summary>Takes sections out of an application's configuration.</summary>
internal static class ConfigSections
{
    /// <summary>The section <c>raft</c>; empty if there is none.</summary>
    public static Config Raft(Config config) =>
        config.HasPath(SettingKeys.Root) ? Part(config, SettingKeys.Root) : Config.Empty;

    /// <summary>One section of a configuration, at the same path.</summary>
    public static Config Part(Config config, string path)
    {
        var keys = path.Split('.');
        var value = config.GetValue(path).AtKey(keys[^1]);
        var part = keys[..^1].Reverse().Aggregate(value, (inner, key) => inner.Root.AtKey(key));

        // The value of a section does not include what the fallback adds to it.
        return config.Fallback is { } fallback && fallback.HasPath(path)
            ? part.WithFallback(Part(fallback, path))
            : part;
    }
}
