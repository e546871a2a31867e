using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Tool.Output;

/// <summary>Lists settings as lines of HOCON, each with the file and line that set it.</summary>
internal static class EffectiveSettings
{
    /// <param name="config">The settings without defaults.</param>
    /// <param name="keys">The keys below <c>raft</c> that apply, besides those of TLS.</param>
    public static IEnumerable<string> Lines(Config config, IEnumerable<string> keys)
    {
        var defaults = AkkaValues.Defaults;
        var ofRaft = keys.Concat(SettingKeys.OfSecret).Select(key => $"raft.{key}")
            .Concat(PathsBelow(defaults, "raft.tls"));

        // Keys without a default belong to plugins or the application, and may hold any secret.
        var ofAkka = SettingKeys.OfAkka.Select(key => $"raft.{key}").Append("akka")
            .SelectMany(section => PathsBelow(config.Root, section))
            .Where(path => HoconTree.Find(defaults, path) is not null);

        foreach (var path in ofRaft.Union(ofAkka))
        {
            var written = HoconTree.Find(config.Root, path);
            var isSet = written is not null && !IsEmpty(written);
            var value = isSet ? written! : HoconTree.Find(defaults, path)!;
            var isHidden = (isSet && path.EndsWith("password", StringComparison.Ordinal))
                || (path == $"raft.{SettingKeys.Secret}" && SecretSettings.IsSet(value));
            var text = isHidden ? "\"(hidden)\"" : SecretMask.Apply(HoconWriter.Write(value));
            yield return HoconTree.OriginOf(value) is { } origin
                ? $"{path} = {text}   # {MessageText.Line(origin.ToString())}"
                : $"{path} = {text}";
        }
    }

    private static IEnumerable<string> PathsBelow(HoconValue root, string path) =>
        HoconTree.Leaves(HoconTree.Find(root, path), path).Select(leaf => leaf.Path);

    private static bool IsEmpty(HoconValue value) =>
        value.IsString() && string.IsNullOrWhiteSpace(HoconTree.ExactText(value));
}
