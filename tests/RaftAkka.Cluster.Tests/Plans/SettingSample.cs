using System.Globalization;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>Two valid values of a setting, of which the strong one is not its default.</summary>
/// <param name="Key">Its key in HOCON.</param>
/// <param name="Name">Its key in a section of .NET's configuration.</param>
/// <param name="Strong">The value for the stronger source.</param>
/// <param name="Weak">The value for the weaker sources.</param>
/// <param name="Expected">The strong value in <see cref="PlanFacts"/>.</param>
internal sealed record SettingSample(string Key, string Name, string Strong, string Weak, string Expected)
{
    // Numbers, durations and switches get their values by themselves.
    private static readonly Dictionary<string, (string Strong, string Weak)> Texts = new()
    {
        ["healing.accept-replay-through"] = ("7", "8"),
        ["cluster-id"] = ("strong", "weak"),
        ["group"] = ("strong", "weak"),
        ["id"] = ("n7", "n7"),
        ["members"] = ("127.0.0.2:4051", "127.0.0.1:4051"),
        ["servers"] = ("127.0.0.{1..2}:4051", "127.0.0.{1..3}:4051"),
        ["address"] = ("127.0.0.2:4051", "127.0.0.1:4051"),
        ["listen"] = ("127.0.0.2:4052", "127.0.0.1:4052"),
        ["listen-clients"] = ("127.0.0.2:4053", "127.0.0.1:4053"),
        ["member-addresses"] = ("file", "log"),
        ["data-directory"] = ("TMP/strong", "TMP/weak"),
        ["random-seed"] = ("7", "8"),
        ["reads"] = ("lease", "read-index"),
        ["healing.spares"] = ("n8", "n9"),
        ["backup.target"] = ("TMP/strong-backups", "TMP/weak-backups"),
        ["backup.restore"] = ("latest", "off"),
        ["initialize-until"] = ("2027-01-06", "2027-01-07"),
        ["backup.source-cluster"] = ("strong", "weak"),
        ["backup.later-erases"] = ("repeat", "undo"),
        ["client.seeds"] = ("127.0.0.2:4051", "127.0.0.1:4051"),
        ["client.server-system"] = ("strong", "weak"),
        ["client.read-from"] = ("any", "leader"),
    };

    public static IEnumerable<SettingSample> OfServer => Of(
        SettingTables.Node,
        new RaftNodeSettings { Cluster = default, Server = default, Members = [], DataDirectory = "" });

    public static IEnumerable<SettingSample> OfClient =>
        Of(SettingTables.Client, new RaftClientSettings { Cluster = default, Seeds = [] })
            .Select(sample => sample with { Name = $"Client:{sample.Name}" });

    /// <summary>The single values of TLS, which stays off. A store decides its key policy itself.</summary>
    public static IEnumerable<SettingSample> OfTls =>
        from key in TlsSettings.Keys.Except(["access", "clients", "key-policy"])
        let texts = key is "enabled" or "check-host" ? ("off", "no") : ("TMP/strong", "TMP/weak")
        select new SettingSample($"tls.{key}", $"Tls:{key}", texts.Item1, texts.Item2, texts.Item1);

    /// <summary>The name of its fact, and of its property in the options if they have one.</summary>
    public string Property =>
        Key.StartsWith("tls.", StringComparison.Ordinal) ? $"raft.{Key}" : Name.Split(':')[^1];

    /// <summary>One part of <see cref="PlanInputs"/>, which gives the setting a value in a source.</summary>
    public string In(string source, string value) => (source, Key) switch
    {
        ("hocon" or "journal" or "file", _) => $"{source}: {Hocon(Key, value)}",
        ("set", "members") => $"set: members.n7={value}",
        ("set", _) => $"set: {Key}={value}",
        (_, "members") => $"{source}: Members:n7={value}",
        ("code", _) => $"code: {Property}={value}",
        _ => $"{source}: {Name}={value}",
    };

    private static string Hocon(string key, string value) => key switch
    {
        "members" => $"members = [{{ id = n7, address = \"{value}\" }}]",
        "client.seeds" => $"{key} = [\"{value}\"]",
        _ => $"{key} = {HoconWriter.Word(value)}",
    };

    private static IEnumerable<SettingSample> Of<TSettings>(SettingTable<TSettings> table, TSettings usual)
    {
        foreach (var row in table.Settings)
        {
            var property = typeof(TSettings).GetProperty(row.Property)!;
            var (strong, weak) =
                Texts.TryGetValue(row.Key, out var texts) ? texts : Near(property.GetValue(usual));
            var reader =
                new SettingReader(ConfigurationFactory.ParseString($"raft.{Hocon(row.Key, strong)}"));
            var expected = PlanFacts.Show(property.GetValue(row.Read(reader, usual)));
            yield return new(row.Key, row.Property, strong, weak, expected);
        }
    }

    private static (string Strong, string Weak) Near(object? usual) => usual switch
    {
        bool isOn => ($"{!isOn}", $"{isOn}"),
        int number => ((number - 1).ToString(CultureInfo.InvariantCulture), $"{number}"),
        TimeSpan time => ($"{(long)time.TotalMilliseconds + 1} ms", $"{(long)time.TotalMilliseconds + 2} ms"),
        _ => throw new NotSupportedException($"Add two values for the new setting to {nameof(Texts)}."),
    };
}
