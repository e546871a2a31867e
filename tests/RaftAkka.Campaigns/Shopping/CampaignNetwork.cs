using System.Diagnostics;
using System.Net;

namespace RaftAkka.Campaigns.Shopping;

/// <summary>A network namespace for each node, on a bridge in the campaign's own namespace.</summary>
internal sealed class CampaignNetwork : IDisposable
{
    public const int NodeCount = 4;

    /// <summary>The fourth node is not in the list, so it is a client.</summary>
    public const string Servers = "192.0.2.{1..3}:4051";

    /// <summary>The campaign's address on the bridge.</summary>
    public const string OwnHost = "192.0.2.100";

    /// <summary>The end of a rule that resets connections. The resets themselves must pass.</summary>
    public const string Rejection = "! --tcp-flags RST RST -j REJECT --reject-with tcp-reset";

    /// <summary>All but Raft's. With two negated ports, a rule of iptables 1.8.9 matches that, too.</summary>
    public const string AkkasPorts = "-m multiport ! --ports 4051";

    private const string AkkasPackets = $"INPUT -i eth0 -p tcp {AkkasPorts} -j DROP";

    // Each holds a namespace until its input closes.
    private readonly List<Process> _holders = [];

    public CampaignNetwork(int nodeCount = NodeCount)
    {
        Run($"ip link set lo up; ip link add br0 type bridge; ip address add {OwnHost}/24 dev br0");
        Run("ip link set br0 up");
        for (var node = 0; node < nodeCount; node++)
        {
            _holders.Add(Start(["unshare", "--net", "sh", "-c", "echo ready; exec cat"]));
            _holders[node].StandardOutput.ReadLine();
            Run($"ip link add n{node} type veth peer name eth0 netns {_holders[node].Id}");
            Run($"ip link set n{node} master br0 up");
            RunIn(node, $"ip link set lo up; ip address add {HostOf(node)}/24 dev eth0");
            RunIn(node, "ip link set eth0 up");
        }
    }

    private static string Program => typeof(CampaignNetwork).Assembly.Location;

    public static string HostOf(int node) => $"192.0.2.{node + 1}";

    public static int RunInOwnNamespace(string[] arguments)
    {
        using var inside = Process.Start("unshare", ["--net", "dotnet", Program, .. arguments]);
        inside.WaitForExit();
        return inside.ExitCode;
    }

    public static void Run(string script)
    {
        using var shell = Process.Start("sh", ["-ec", script]);
        shell.WaitForExit();
        if (shell.ExitCode != 0) throw new InvalidOperationException($"'{script}' has failed.");
    }

    public static void Cut(int node, bool isCut) =>
        Run($"ip link set n{node} {(isCut ? "nomaster" : "master br0")}");

    /// <summary>Cuts a node off from the other Akka nodes, but not from Raft.</summary>
    public void CutAkka(int node, bool isCut) =>
        RunIn(node, $"iptables -w {(isCut ? "-A" : "-D")} {AkkasPackets}");

    /// <summary>Drops or rejects a node's packets from and to the others. The campaign reaches it.</summary>
    public void CutFromNodes(int node, bool rejects)
    {
        var action = rejects ? Rejection : "-j DROP";
        RunIn(node, $"iptables -w -A INPUT -i eth0 ! -s {OwnHost} -p tcp {action}; "
            + $"iptables -w -A OUTPUT -o eth0 ! -d {OwnHost} -p tcp {action}");
    }

    /// <summary>Adds rules of iptables for the TCP packets that a node gets from one peer.</summary>
    public void FilterInput(int node, int peer, string[] rules) => RunIn(
        node,
        string.Join(';', rules.Select(rule => $"iptables -w -A INPUT -s {HostOf(peer)} -p tcp {rule}")));

    /// <summary>The two ports of each open connection between a node and a peer.</summary>
    public (int Own, int Peers)[] ConnectionsOf(int node, int peer)
    {
        using var list = Start([.. Enter(node), "ss", "-Htn", "state", "established", "dst", HostOf(peer)]);
        return
        [
            .. list.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Select(columns => (PortOf(columns[2]), PortOf(columns[3]))),
        ];

        static int PortOf(string address) => IPEndPoint.Parse(address).Port;
    }

    /// <summary>Ends <see cref="CutFromNodes"/> and <see cref="FilterInput"/>.</summary>
    public void Reconnect(int node) => RunIn(node, "iptables -w -F");

    /// <summary>The words before a command that runs in a node's namespace.</summary>
    public string[] Enter(int node) => ["nsenter", "-n", "-t", $"{_holders[node].Id}"];

    public Process StartNode(int node, string directory) =>
        Start([.. Enter(node), "dotnet", Program, "shop-node", directory]);

    public void Dispose() => _holders.ForEach(holder => holder.StandardInput.Close());

    private static Process Start(string[] command) => Process.Start(
        new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    private void RunIn(int node, string script) =>
        Run($"nsenter --net --target {_holders[node].Id} sh -ec '{script}'");
}
