using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Groups;

/// <summary>What the section <c>akka.raft-cluster</c> asks of this node.</summary>
internal sealed class ClusterPlan
{
    public const string Section = "akka.raft-cluster";
    public const string Owner = $"The section {Section} (here called raft)";
    public const string StopDelay = "stop-delay";
    public const string JournalFolder = JournalDirectory.JournalFolder;
    public const string StoreGroup = JournalDirectory.StoreFolder;

    private readonly HoconValue? _section;
    private readonly ServerList _servers;
    private readonly string? _directory;
    private readonly string? _listen;
    private readonly bool _mayBegin;
    private readonly AddressSearch _search;

    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public ClusterPlan(Config application, string systemName, AddressSearch? search = null)
    {
        var mistakes = new List<string>();
        _section = application.GetConfig(Section)?.Root;
        var own = new SettingReader(_section, "raft", mistakes);
        var loaded = HoconFile.Load(own.Text("config-file"), mistakes).Config;
        var file = new SettingReader(loaded.GetConfig("raft")?.Root, "raft", mistakes);
        var entries = ServerList.Split(Source("servers").Texts("servers"));
        var clusterId = Text("cluster-id");
        Address = Text("address");
        _listen = Text("listen");
        _directory = GroupPlan.DirectoryOf(own, file);
        var id = Source("id").Name("id", default, text => new ServerId(text));
        var journal = application.GetConfig(RaftPersistence.JournalPluginId)?.Root;
        _mayBegin = own.Boolean("auto-initialize", true)
            && new SettingReader(journal, "raft", mistakes).Boolean("auto-initialize", true);

        mistakes.AddRange(ServerList.Mistakes(entries, "raft.servers"));
        mistakes.AddRange(SettingRules.Address(Address, "raft.address"));
        mistakes.AddRange(SettingRules.Listen(_listen, "raft.listen"));
        mistakes.AddRange(((string[])["members", "group", "join", "client.seeds"])
            .Where(key => Source(key).Has(key))
            .Select(key => $"raft.{key} has no use here. Set only servers."));
        if (entries.Count == 0 && (_directory is null || Address is not null))
            mistakes.Add(
                "raft.servers is missing. Set it, or set only data-directory for one embedded server.");
        SettingRules.Require(Owner, mistakes);

        _servers = new ServerList(entries);
        _search = search ?? new();
        if (!IsEmbedded && _directory is not null) (Address, IsListed) = Locate(entries, id, _search);

        // Only a node that is alone can take the id from its disk: the others would not know of it.
        var takesDefault = IsEmbedded && new ClusterDirectory(_directory!).HasDefaultClusterId;
        ClusterId = clusterId ?? (takesDefault ? JournalDefaults.ClusterId : systemName);

        SettingReader Source(string key) => own.Has(key) ? own : file;

        string? Text(string key) => Source(key).Text(key);
    }

    public string ClusterId { get; }

    /// <summary>This node's Raft address; null if it is embedded, or a client that has set none.</summary>
    public string? Address { get; }

    /// <summary>Whether the only server runs in this process, without a port.</summary>
    public bool IsEmbedded => _servers.Seeds.Count == 0;

    /// <summary>Whether this node is one of the servers in the list.</summary>
    public bool IsListed { get; }

    /// <summary>
    /// Whether the servers found their groups by themselves. Never from DNS records: two servers that each
    /// see only a part of them would found two clusters.
    /// </summary>
    public bool MayFound => _mayBegin && IsListed && _servers.DnsNames.Count == 0;

    /// <summary>The directory of this node's servers; null for a client.</summary>
    public string? DataDirectory => IsEmbedded || IsListed ? _directory : null;

    /// <summary>Refuses a directory in which this node's servers would miss the user's journal.</summary>
    /// <param name="application">The whole configuration, with the sections of other journals.</param>
    /// <returns>Warnings of other journals nearby.</returns>
    /// <exception cref="RaftConfigurationException">The message has the cure.</exception>
    public IReadOnlyList<string> CheckDirectory(Config application)
    {
        if (!IsEmbedded && !IsListed) return [];

        var directory = new ClusterDirectory(_directory!);
        var journal = new SettingReader(application.GetValue(RaftPersistence.JournalPluginId), "raft", []);
        var mistake = directory.MistakeOfPlace(GroupPlan.DirectoriesIn(application))
            ?? directory.MistakeOfIdentity(journal.Text("cluster-id") ?? ClusterId, IsEmbedded);
        if (mistake is not null) throw new RaftConfigurationException(Owner, [mistake]);

        return directory.Warnings(GroupPlan.DirectoriesIn(application));
    }

    /// <summary>The journal's section, at a path.</summary>
    public Config JournalAt(string path) => SectionAt(path, JournalFolder);

    /// <summary>The part of <see cref="JournalAt"/> that the journal's own defaults would hide.</summary>
    public Config JournalOverridesAt(string path, Config application) => HoconTree.FromPaths(
        ((string[])["config-file", "client-host"]).Where(new SettingReader(_section, "raft", []).Has)
        .Where(key => string.IsNullOrEmpty(application.GetString($"{path}.{key}")))
        .Select(key => ($"{path}.{key}", HoconTree.Find(_section, key)!))
        .Append(($"{path}.auto-initialize", HoconTree.FromText(_mayBegin ? "on" : "off")))).ToConfig();

    /// <summary>The section of the leases' store, at <see cref="Section"/>.</summary>
    public Config Store => SectionAt(
        Section, StoreGroup, ("group", StoreGroup),
        ("tls.key-policy", typeof(KeyValuePolicy).AssemblyQualifiedName));

    /// <summary>The hosts on which Akka.Remote listens, and at which other nodes reach it.</summary>
    public (string Bound, string Public) RemotingHosts()
    {
        var host = IsEmbedded ? $"{IPAddress.Loopback}"
            : Address is null ? HostTowards(_servers.Seeds[0])
            : Addresses.HostOf(Address);
        return (_listen is null ? host : Addresses.HostOf(_listen), host);
    }

    /// <summary>
    /// Whether Akka.Remote has to resolve names to IPv6, because it only tries one family. This node's own
    /// records decide; without any, those of the first server that has some.
    /// </summary>
    public bool HasOnlyIPv6() => ((string?[])[Address, .. _servers.Seeds]).OfType<string>()
        .Select(address => _search.RecordsAsync(address).Result.ToList())
        .FirstOrDefault(records => records.Count > 0)
        ?.TrueForAll(ip => ip.AddressFamily == AddressFamily.InterNetworkV6) ?? false;

    // Connecting a UDP socket chooses the route, and sends nothing.
    private static string HostTowards(string server)
    {
        try
        {
            var target = Dns.GetHostAddresses(Addresses.HostOf(server)).MinBy(ip => ip.AddressFamily)!;
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(target, Addresses.PortOf(server));
            return $"{((IPEndPoint)socket.LocalEndPoint!).Address}";
        }
        catch (SocketException)
        {
            return Dns.GetHostName();
        }
    }

    private (string? Address, bool IsListed) Locate(
        IReadOnlyList<string> entries, ServerId id, AddressSearch search)
    {
        var journal = Path.Combine(_directory!, JournalFolder);
        var wanted = new RaftNodeSettings
        {
            Cluster = default,
            Server = id,
            Members = [],
            DataDirectory = journal,
            Servers = entries,
            Address = Address,
            Listen = _listen,
        };
        var address = (search with { AllowsClient = true }).Resolve(wanted, Owner).Address;
        if (address is not null && (_servers.Listed.Contains(address) || _servers.DnsNames.Count > 0))
            return (address, true);

        if (address is not null && _servers.Listed.FirstOrDefault(IsAlias) is { } entry)
            throw new RaftConfigurationException(Owner, [
                $"raft.address is {address}, which raft.servers calls {entry}. Write it as in the list.",
            ]);

        // As a client, it would leave the others with one voter less, and nothing would say so.
        if (new ClusterDirectory(_directory!).Server is { } server)
            throw new RaftConfigurationException(Owner, [
                $"{Path.GetFullPath(_directory!)} has the data of server {server}, but this node "
                + $"({address ?? Dns.GetHostName()}) is not in raft.servers. Correct the list or "
                + "raft.address. To make the node a client, remove the member, and then the directory.",
            ]);
        return (address, false);

        bool IsAlias(string listed) => Addresses.PortOf(listed) == Addresses.PortOf(address)
            && search.RecordsAsync(listed).Result.Intersect(search.RecordsAsync(address).Result).Any();
    }

    private Config SectionAt(string path, string folder, params (string Key, string? Text)[] more)
    {
        var isServer = IsEmbedded || IsListed;
        (string Key, string? Text)[] decided =
        [
            ("cluster-id", ClusterId),
            ("data-directory", isServer ? Path.Combine(_directory!, folder) : ""),
            ("address", IsListed ? Address : ""),
            ("listen", isServer ? _listen ?? "" : ""),
            .. more,
        ];

        // The empty defaults must not hide the values of config-file.
        var set = HoconTree.EmptySection();
        var reader = new SettingReader(_section, "raft", []);
        foreach (var (key, value) in _section!.GetObject().Items.Where(item => reader.Has(item.Key)))
            if (key != StopDelay) set.GetObject().Items[key] = value;
        return HoconTree.FromPaths(decided.Select(one => ($"{path}.{one.Key}", HoconTree.FromText(one.Text))))
            .ToConfig().WithFallback(HoconTree.FromPaths([(path, set)]).ToConfig());
    }
}
