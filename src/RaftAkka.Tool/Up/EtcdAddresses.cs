namespace RaftAkka.Tool.Up;

/// <summary>
/// The addresses of the nodes' etcd endpoints. A node keeps its address while this run lasts.
/// </summary>
internal sealed class EtcdAddresses
{
    private readonly Dictionary<string, string> _byNode = [];

    // The port that etcd's clients try by default.
    private int _next = 2379;

    /// <summary>The flags with which a node serves etcd's API.</summary>
    public string[] FlagsOf(string id) => ["--etcd", Of(id)];

    /// <summary>A line that says how to call the nodes.</summary>
    public string Advice(UpDirectory directory)
    {
        var files = UpFiles.ClientFiles(directory.Path);
        var urls = directory.Ids.Select(id => $"{(files is null ? "http" : "https")}://{Of(id)}");
        return $"etcd's API: etcdctl --endpoints {string.Join(',', urls)}"
            + (files is var (authority, own, key) ? $" --cacert {authority} --cert {own} --key {key}" : "");
    }

    private string Of(string id)
    {
        if (_byNode.TryGetValue(id, out var known)) return known;

        while (!FreePorts.IsFree(_next)) _next++;
        return _byNode[id] = $"127.0.0.1:{_next++}";
    }
}
