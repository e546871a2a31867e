using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Access;

/// <summary>The rules in <c>raft.tls.access</c>. A certificate that no rule matches has no role.</summary>
internal sealed class AccessRules
{
    private const string Key = "raft.tls.access";
    private const string PolicyKey = "raft.tls.key-policy";
    private const string Example = "{ names = [\"CN=orders\"], roles = [read, write] }";

    private static readonly string[] Parts = ["names", "roles", "keys"];
    private static readonly string[] Kinds = [CertificateNames.CommonName, CertificateNames.Dns, CertificateNames.Uri];
    private static readonly Dictionary<string, Roles> ByName = new(StringComparer.Ordinal)
    {
        ["peer"] = Roles.Peer, ["admin"] = Roles.Admin, ["write"] = Roles.Write, ["read"] = Roles.Read,
    };

    private readonly IReadOnlyList<AccessRule> _rules;
    private readonly IKeyPolicy? _policy;

    public AccessRules(IReadOnlyList<AccessRule> rules, IKeyPolicy? policy) => (_rules, _policy) = (rules, policy);

    /// <summary>
    /// The rules that apply when a cluster secret is used: each trusted certificate has all roles.
    /// </summary>
    public static AccessRules Administrators { get; } =
        new([new(["*"], Roles.Peer | Roles.Client, Keys: [])], policy: null);

    public bool IsEmpty => _rules.Count == 0 && Incomplete.Count == 0;

    /// <summary>Whether the settings name a key policy.</summary>
    public bool HasPolicy => _policy is not null;

    /// <summary>Whether any rule grants a role.</summary>
    public bool Give(Roles role) => _rules.Any(rule => rule.Roles.HasFlag(role));

    /// <summary>
    /// An error message for each rule that an unset variable would make more permissive. Such a rule is
    /// ignored. It stops only a server from starting, because clients may read the same file without those
    /// variables.
    /// </summary>
    public IReadOnlyList<string> Incomplete { get; private init; } = [];

    /// <summary>Checks that a server can enforce the key prefixes in the rules.</summary>
    /// <param name="machineHasPolicy">Whether the server's state machine provides a key policy.</param>
    /// <exception cref="RaftConfigurationException">It cannot.</exception>
    public void RequirePolicy(Func<bool> machineHasPolicy)
    {
        if (_policy is null && _rules.Any(rule => rule.Keys.Count > 0) && !machineHasPolicy())
            throw new RaftConfigurationException("raft.tls", [
                $"{Key} limits keys, but {PolicyKey} is not set. Set it to the class that knows the keys of the state "
                + "machine's requests, or remove keys from the rules.",
            ]);
    }

    /// <summary>What the owner of a certificate may do.</summary>
    public Grant GrantOf(X509Certificate2 certificate)
    {
        var names = CertificateNames.Of(certificate);
        return new Grant(
            names.FirstOrDefault(certificate.Subject), [.. _rules.Where(rule => rule.Matches(names))], _policy);
    }

    /// <summary>Reads the rules, and adds their mistakes to a list.</summary>
    /// <param name="tls">The section <c>raft.tls</c>.</param>
    /// <param name="mistakes">The mistakes.</param>
    public static AccessRules Read(Config tls, List<string> mistakes)
    {
        var value = tls.GetValue("access");
        if (value is null || (!value.IsArray() && !value.IsObject() && string.IsNullOrWhiteSpace(value.GetString())))
            return new AccessRules([], null);
        if (!value.IsArray())
        {
            mistakes.Add($"{Key} is {HoconTree.Describe(value)}. Expected a list: [{Example}].{HoconTree.Where(value)}");
            return new AccessRules([], null);
        }

        var (rules, incomplete) = (new List<AccessRule>(), new List<string>());
        foreach (var (at, item) in value.GetArray().Index())
        {
            var name = $"{Key}, rule {at + 1}{HoconTree.Where(item)},";
            if (ReadRule(item, name, mistakes) is not { } rule) continue;

            if (WidenedPartOf(item) is not { } part) rules.Add(rule);
            else
                incomplete.Add(
                    $"{name} lacks a variable in its field {part}, so it would permit more {part} than it seems to. Set the "
                    + "variable, or remove its substitution.");
        }

        return new AccessRules(rules, ReadPolicy(tls.GetString("key-policy", ""), mistakes)) { Incomplete = incomplete };
    }

    // Finds a field that an unset variable widens, as in keys = ${?PREFIX}, keys = "tenants/"${?TENANT} or
    // names = "CN="${?TEAM}"*". A list that only loses an item permits less, so it is accepted.
    private static string? WidenedPartOf(HoconValue rule)
    {
        if (HoconTree.UnsetKeysOf(rule).Contains("keys") || Shortened("keys").Any()) return "keys";
        return Shortened("names").Any(name => name.GetString().Contains('*', StringComparison.Ordinal)) ? "names" : null;

        IEnumerable<HoconValue> Shortened(string key) => Items(rule.GetObject().Items, key).Where(HoconTree.LacksPart);
    }

    private static AccessRule? ReadRule(HoconValue item, string name, List<string> mistakes)
    {
        var before = mistakes.Count;
        if (!item.IsObject())
        {
            mistakes.Add($"{name} is {HoconTree.Describe(item)}. Expected {Example}.");
            return null;
        }

        var parts = item.GetObject().Items;
        foreach (var other in parts.Keys.Except(Parts))
            mistakes.Add($"{name} has the unknown key '{other}'. Expected {Example}.");

        var (names, roles, keys) = (Texts(parts, "names"), Texts(parts, "roles"), Texts(parts, "keys"));

        // A rule without "keys" applies to all keys, so refuse an empty list instead of treating it as
        // absent.
        if (parts.ContainsKey("keys") && keys.Count == 0)
            mistakes.Add($"{name} has empty keys. List the prefixes, or remove keys to permit all keys.");
        if (names.Count == 0 || roles.Count == 0) mistakes.Add($"{name} needs names and roles. Expected {Example}.");
        foreach (var other in names.Where(text => !Kinds.Any(kind => text.StartsWith(kind, StringComparison.Ordinal))))
            mistakes.Add($"{name} has the name '{other}'. A name starts with {string.Join(", ", Kinds)}.");
        foreach (var other in roles.Where(role => !ByName.ContainsKey(role)))
            mistakes.Add($"{name} has the role '{other}'. The roles are {string.Join(", ", ByName.Keys)}.");
        if (keys.Count > 0 && !roles.Any(role => role is "read" or "write"))
            mistakes.Add($"{name} has keys, which only limit the roles read and write.");

        return mistakes.Count > before
            ? null
            : new AccessRule(names, roles.Aggregate(Roles.None, (all, role) => all | ByName[role]), keys);
    }

    private static IKeyPolicy? ReadPolicy(string type, List<string> mistakes)
    {
        if (string.IsNullOrWhiteSpace(type)) return null;
        try
        {
            var found = Type.GetType(type, throwOnError: true)!;
            if (Activator.CreateInstance(found) is IKeyPolicy policy) return policy;
            mistakes.Add($"{PolicyKey}: {type} does not implement {nameof(IKeyPolicy)}.");
        }
        catch (Exception e)
        {
            mistakes.Add($"{PolicyKey}: {type} cannot be created: {e.GetBaseException().Message}");
        }

        return null;
    }

    private static IReadOnlyList<string> Texts(Dictionary<string, HoconValue> parts, string key)
    {
        // Do not trim keys: without its trailing space, the prefix "app " would also permit "apple".
        var texts = Items(parts, key).Select(item => key == "keys" ? HoconTree.ExactText(item) : item.GetString());
        return [.. texts.OfType<string>().Where(text => text.Length > 0)];
    }

    // A single string counts as a list with one item.
    private static IList<HoconValue> Items(Dictionary<string, HoconValue> parts, string key) =>
        !parts.TryGetValue(key, out var value) || value.IsEmpty ? [] : value.IsArray() ? value.GetArray() : [value];
}
