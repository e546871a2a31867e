using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosts;

/// <summary>
/// The settings that a host has once, and that all of its servers and clients must agree on.
/// </summary>
internal static class HostSettings
{
    /// <summary>The sections of Raft's dispatchers.</summary>
    public static IReadOnlyList<string> Dispatchers { get; } =
        ["raft.dispatcher", "raft.machine-dispatcher", "raft.log-dispatcher", "raft.snapshot-dispatcher"];

    /// <summary>The keys in which two configurations ask for different hosts.</summary>
    public static IEnumerable<string> Differences(Config one, Config other)
    {
        var (mine, theirs) = (Values(one), Values(other));
        return mine.Except(theirs).Concat(theirs.Except(mine)).Select(value => value.Key).Distinct();
    }

    private static List<(string Key, string Text)> Values(Config asked)
    {
        var config = asked.WithFallback(ReferenceFiles.Default);
        var values = Dispatchers.Prepend("akka.remote")
            .SelectMany(key => Leaves(key, config.GetConfig(key)?.Root)).ToList();
        if (TlsSettings.From(config) is not { } tls) return values;
        if (tls.HasSecret) return [.. values, ("raft.secret", tls.Fingerprints)];

        // The access rules and the key policy belong to each group.
        return
        [
            .. values,
            ("the files in raft.tls", string.Join('\n', tls.Files.Concat(tls.ForClients().Files))),
            ("raft.tls.check-host", $"{tls.ChecksHost}"),
        ];
    }

    private static IEnumerable<(string, string)> Leaves(string key, HoconValue? value) => value switch
    {
        null => [],
        _ when value.IsObject() =>
            value.GetObject().Items.SelectMany(item => Leaves($"{key}.{item.Key}", item.Value)),
        _ => [(key, value.ToString())],
    };
}
