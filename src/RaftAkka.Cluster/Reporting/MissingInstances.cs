using RaftAkka.Client;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// Finds missing instances. The Akka cluster forgets a dead instance within seconds, but its Raft server
/// stays a member. So an instance that hosts servers counts as missing until an operator removes those
/// servers. Make one call at a time.
/// </summary>
internal sealed class MissingInstances
{
    // The servers that are known to run inside an instance. A journal can also have servers run by the CLI
    // tool.
    private readonly HashSet<string> _hosted = [];

    /// <param name="answers">The answers of the Akka cluster's members.</param>
    /// <param name="servers">The members of the journal's group.</param>
    /// <returns>The answers and the missing instances, by name.</returns>
    public List<InstanceAnswer> AddTo(IEnumerable<InstanceAnswer> answers, IEnumerable<MemberStatus> servers)
    {
        var all = answers.ToList();
        var named = servers.Where(server => server.Server is not null).DistinctBy(NameOf).ToList();
        _hosted.UnionWith(all.Select(answer => answer.Name));
        _hosted.IntersectWith(named.Select(NameOf));

        foreach (var server in named)
        {
            // A server that was already unreachable at the first check counts if its peers run inside
            // instances.
            if (server.IsReachable ? !_hosted.Contains(NameOf(server)) : _hosted.Count == 0) continue;
            if (all.Exists(answer => answer.Name == NameOf(server))) continue;

            // A member that has never reported has no name yet, and must not be counted twice.
            var unnamed = all.FindIndex(answer =>
                answer.Name == answer.Address && HostOf(answer.Address) == HostOf(server.Address));
            if (unnamed >= 0) all[unnamed] = all[unnamed] with { Name = NameOf(server) };
            else all.Add(new InstanceAnswer.Missing(NameOf(server)));
        }

        return [.. all.OrderBy(answer => answer.Name, StringComparer.Ordinal)];
    }

    private static string NameOf(MemberStatus server) => server.Server!.Value.WithoutGeneration().Value;

    private static string HostOf(string address) => address[..Math.Max(address.LastIndexOf(':'), 0)];
}
