using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>
/// The entries of <c>raft.servers</c>: addresses, patterns such as <c>n{1..3}:4051</c>, and
/// <c>dns:NAME:PORT</c>. Only <see cref="Mistakes"/> takes entries that are not valid.
/// </summary>
internal sealed partial class ServerList(IReadOnlyList<string> entries)
{
    /// <summary>The maximum number of servers in a cluster, and so in one view.</summary>
    public const int MembersMax = 64;

    private const string DnsPrefix = "dns:";

    // Leaves space for the suffix of a generation.
    private const int IdLengthMax = 55;

    /// <summary>The canonical addresses that need no lookup.</summary>
    public IReadOnlyList<string> Listed { get; } =
        [.. entries.Where(entry => !IsDns(entry)).SelectMany(Expand)];

    /// <summary>The entries whose records are the servers, as <c>NAME:PORT</c>.</summary>
    public IReadOnlyList<string> DnsNames { get; } = [.. entries.Where(IsDns).SelectMany(Expand)];

    /// <summary>A client's seeds. Its transport tries all records of a name.</summary>
    public IReadOnlyList<string> Seeds => [.. Listed.Union(DnsNames)];

    /// <summary>Splits texts with several entries, as an environment variable has them.</summary>
    public static IReadOnlyList<string> Split(IReadOnlyList<string> texts) => texts.Count == 0 ? [] : texts
        .SelectMany(text => text.Split([',', ';', ' ', '\t', '\r', '\n']))
        .Where(entry => entry.Length > 0).Select(Addresses.Canonical).ToArray();

    public static IEnumerable<string> Mistakes(IReadOnlyList<string> entries, string name)
    {
        var wrong = entries.Select(entry => (Entry: entry, Mistake: MistakeOf(entry)))
            .Where(one => one.Mistake is not null).ToList();
        if (wrong.Count > 0) return wrong.Select(one => $"{name}: \"{one.Entry}\" {one.Mistake}");

        var all = entries.SelectMany(Expand).Take(MembersMax + 1).ToList();
        return all.Count > MembersMax
            ? [$"{name} has more than {MembersMax} servers. Clusters usually have 3 or 5."]
            : all.Count > 0 ? SettingRules.Seeds(all, name) : [];
    }

    /// <summary>The addresses of all servers.</summary>
    /// <param name="resolve">Looks up a name. Its failure fails the call: a part is no list to found.</param>
    public async Task<IReadOnlyList<string>> DiscoverAsync(Func<string, Task<IPAddress[]>> resolve)
    {
        var all = Listed.ToList();
        foreach (var name in DnsNames)
            all.AddRange(AddressesOf(name, await resolve(Addresses.HostOf(name)).ConfigureAwait(false)));
        return [.. all.Distinct()];
    }

    /// <summary>The servers behind a DNS name. IPv4 wins, as a server with both would count twice.</summary>
    public static IEnumerable<string> AddressesOf(string name, IPAddress[] records) => records
        .Where(ip => ip.AddressFamily == records.Min(other => other.AddressFamily))
        .Select(ip => Addresses.Canonical($"{new IPEndPoint(ip, Addresses.PortOf(name))}"))
        .Order(StringComparer.Ordinal);

    /// <summary>The patterns' addresses for each number in a host name, also beyond their ranges.</summary>
    public IEnumerable<string> WithNumbersOf(string hostName) =>
        from entry in entries
        where !IsDns(entry)
        from number in Number().Matches(hostName)
        let address = Addresses.Canonical(Range().Replace(entry, number.Value))
        where Addresses.IsAddress(address)
        select address;

    /// <summary>The shortest id for an address that no other listed address could have.</summary>
    public ServerId IdOf(string address)
    {
        // An unlisted server cannot know who shares its host, so there another port is reason enough.
        var needsPort = !Listed.Contains(address)
            && Seeds.Any(seed => Addresses.PortOf(seed) != Addresses.PortOf(address));
        var taken = Listed.Where(other => other != address).SelectMany(other => IdsOf(other, false));
        return IdsOf(address, needsPort).Except(taken).Where(id => id.Length <= IdLengthMax)
            .Select(id => new ServerId(id)).Where(id => id.WithoutGeneration() == id)
            .Append(new ServerId($"server-{Crc32C.Compute(Encoding.UTF8.GetBytes(address)):x8}")).First();
    }

    private static string[] IdsOf(string address, bool needsPort)
    {
        var (host, port) = (Addresses.HostOf(address).Replace(':', '_'), Addresses.PortOf(address));
        var label = IPAddress.TryParse(host, out _) ? host : host.Split('.')[0];
        return needsPort
            ? [$"{label}-{port}", $"{host}-{port}"]
            : [label, $"{label}-{port}", host, $"{host}-{port}"];
    }

    // "dns:4051" is the address of a host with that name.
    private static bool IsDns(string entry) => entry.StartsWith(DnsPrefix, StringComparison.OrdinalIgnoreCase)
        && !Addresses.IsAddress(entry);

    private static string? MistakeOf(string entry) =>
        Range().Replace(entry, "", 1).AsSpan().ContainsAny('{', '}') || !Expand(entry).Any()
            ? "has an invalid range. Write one range from a lower to a higher number, like \"n{1..3}:4051\"."
            : Expand(entry).Take(MembersMax).Select(address => AddressRules.Mistake(address)
                    ?? (Addresses.IsAddress(address) ? null : "has a host with characters outside ASCII."))
                .FirstOrDefault(mistake => mistake is not null);

    private static IEnumerable<string> Expand(string entry)
    {
        var text = IsDns(entry) ? entry[DnsPrefix.Length..] : entry;
        if (Range().Match(text) is not { Success: true } range) return [Addresses.Canonical(text)];

        var (first, last) = (Bound(1), Bound(2));
        var width = range.Groups[1].Length;   // {01..12} keeps its zeros.
        return Enumerable.Range(first, Math.Max(0, last - first + 1))
            .Select(number => Addresses.Canonical(Range().Replace(text, $"{number}".PadLeft(width, '0'))));

        int Bound(int group) => int.Parse(range.Groups[group].ValueSpan, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"\{([0-9]{1,9})\.\.([0-9]{1,9})\}")]
    private static partial Regex Range();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();
}
