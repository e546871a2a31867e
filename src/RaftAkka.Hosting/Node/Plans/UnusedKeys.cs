using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Finds top-level keys that nothing in a file uses. They may belong to the application, so they are only
/// mistakes if they can only be Raft's settings in the wrong place.
/// </summary>
internal static class UnusedKeys
{
    /// <param name="root">The content of the file.</param>
    /// <param name="substituted">The top-level keys that substitutions use.</param>
    /// <param name="findings">Collects mistakes and warnings.</param>
    public static void Find(HoconValue root, IReadOnlySet<string> substituted, FileFindings findings)
    {
        var used = new HashSet<string>(substituted, StringComparer.Ordinal) { SettingKeys.Root, "akka" };

        // A section is also in use if an Akka setting refers to it, as for dispatchers, mailboxes and
        // transports.
        var texts = HoconTree.Leaves(root.GetChildObject("akka"), "")
            .SelectMany(leaf => leaf.Value.IsArray() ? leaf.Value.GetArray() : [leaf.Value])
            .Select(value => value.GetString());
        used.UnionWith(texts.OfType<string>().Select(text => text.Split('.')[0]));

        foreach (var (key, value) in root.GetObject().Items.Where(field => !used.Contains(field.Key)))
        {
            var name = HoconWriter.Word(key);
            if (key.StartsWith("raft.", StringComparison.Ordinal))
                findings.Refuse(value, $"{name} has no effect: in quotes, it is one key. Remove the quotes.");
            else if (Spelling.IsSame(key, SettingKeys.Root) && HasSettings(value))
                findings.Refuse(value, $"{name} has no effect. Write raft, in lower case.");
            else if (key == "tls" && IsOurTls(value, root))
                findings.Refuse(value, "tls is outside raft, so it has no effect. Write raft.tls.");
            else if (key is "authorities" or "revoked" && HoconTree.Find(root, "raft.tls") is not null)
                findings.Refuse(value, $"{key} has no effect here. Write raft.tls.{key}.");
            else if (SettingKeys.OfSecret.Contains(key) && IsOnlySecret(value, root))
                findings.Refuse(value, $"{key} is outside raft, so TLS would be off. Write raft.{key}.");
            else
                findings.Warn(value, $"Neither RaftAkka nor Akka reads {name}. {Advice(key, value)}");
        }

        if (HoconTree.Find(root, "akka.raft") is { } nested && HasSettings(nested))
            findings.Refuse(nested, "akka.raft has no effect. Move raft out of the section akka.");
    }

    private static string Advice(string key, HoconValue value) =>
        IsSetting(key) || SettingKeys.OfSecret.Contains(key) ? $"Did you mean raft.{key}?"
        : HasSettings(value) ? "Did you mean raft?"
        : "Remove it, unless your application reads it.";

    // An application may have a section tls of its own, with keys such as enabled and certificate.
    private static bool IsOurTls(HoconValue section, HoconValue root) =>
        section.GetObject()?.Items.Keys is { } keys
        && ((keys.Contains("authorities") && HoconTree.Find(root, "raft.tls.enabled") is null)
            || (keys.All(TlsSettings.Keys.Contains)
                && keys.Any(key => key is "revoked" or "access" or "clients")));

    private static bool IsOnlySecret(HoconValue value, HoconValue root) =>
        SecretMask.IsIn(HoconWriter.Write(value))
        && SettingKeys.OfSecret.All(key => HoconTree.Find(root, $"raft.{key}") is null);

    private static bool HasSettings(HoconValue value) => value.GetObject()?.Items.Keys.Any(IsSetting) is true;

    private static bool IsSetting(string key) =>
        SettingKeys.All.Contains(key) || SettingKeys.OfAkka.Contains(key) || SettingKeys.IsSection(key);
}
