using System.Diagnostics;
using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;

namespace RaftAkka.Testing.Harness;

/// <summary>
/// A network namespace for each node, on a bridge in the scenario's own namespace. The machine's network does
/// not change, and the namespaces end with their processes.
/// </summary>
internal sealed class NodeNetwork
{
    /// <summary>The scenario's address on the bridge.</summary>
    public const string OwnHost = "192.0.2.100";

    /// <summary>The end of a rule that resets connections. The resets themselves must pass.</summary>
    public const string Rejection = "! --tcp-flags RST RST -j REJECT --reject-with tcp-reset";

    /// <summary>All but Raft's. With two negated ports, a rule of iptables 1.8.9 matches that, too.</summary>
    public const string AkkasPorts = "-m multiport ! --ports 4051";

    private const string AkkasPackets = $"INPUT -i eth0 -p tcp {AkkasPorts} -j DROP";

    // Set for the copy of this program that runs in its own namespace.
    private const string InsideVariable = "SCENARIO_HAS_OWN_NETWORK";

    // Each holds a namespace until its input closes.
    private readonly NodeGroup _holders;

    private NodeNetwork(NodeGroup holders) => _holders = holders;

    /// <summary>
    /// Starts this program again in a namespace of its own, with the same arguments. When that copy gets
    /// here, it builds the network and runs the scenario.
    /// </summary>
    /// <returns>The scenario's exit status, or 2 if this machine cannot build the network.</returns>
    public static async Task<int> RunAsync(int nodes, Func<NodeNetwork, Task<int>> scenario)
    {
        if (Environment.GetEnvironmentVariable(InsideVariable) is null) return await RunAgainInsideAsync();

        using var holders = new NodeGroup();
        var network = new NodeNetwork(holders);
        Run($"ip link set lo up; ip link add br0 type bridge; ip address add {OwnHost}/24 dev br0");
        Run("ip link set br0 up");
        for (var node = 0; node < nodes; node++) await network.AddAsync(node);
        return await scenario(network);
    }

    public static string HostOf(int node) => $"192.0.2.{node + 1}";

    /// <summary>Takes a node off the bridge, or puts it back. Even ARP gets no answer.</summary>
    public static void Unplug(int node, bool isCut) =>
        Run($"ip link set n{node} {(isCut ? "nomaster" : "master br0")}");

    /// <summary>Silently drops all IP packets from and to a node.</summary>
    public void CutFromAll(int node) =>
        RunIn(node, "iptables -w -A INPUT -i eth0 -j DROP; iptables -w -A OUTPUT -o eth0 -j DROP");

    /// <summary>Cuts a node off from the other Akka nodes, but not from Raft.</summary>
    public void CutAkka(int node, bool isCut) =>
        RunIn(node, $"iptables -w {(isCut ? "-A" : "-D")} {AkkasPackets}");

    /// <summary>Drops or rejects a node's packets from and to the others. The scenario reaches it.</summary>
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
        var list = RunIn(node, $"ss -Htn state established dst {HostOf(peer)}");
        return
        [
            .. list.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Select(columns => (PortOf(columns[2]), PortOf(columns[3]))),
        ];

        static int PortOf(string address) => IPEndPoint.Parse(address).Port;
    }

    /// <summary>Ends all cuts and filters of a node, except <see cref="Unplug"/>.</summary>
    public void Reconnect(int node) => RunIn(node, "iptables -w -F");

    /// <summary>The words before a command that runs in a node's namespace.</summary>
    public string[] Enter(int node) => ["nsenter", "-n", "-t", $"{_holders[node].Id}"];

    private static async Task<int> RunAgainInsideAsync()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess
            || !SearchPath.Has("ip") || !SearchPath.Has("iptables"))
        {
            Console.Error.WriteLine(
                "This run cuts nodes off in network namespaces. It needs Linux, root, ip and iptables: "
                + "'apt-get install iproute2 iptables' installs both programs.");
            return 2;
        }

        // Unlike a ChildProcess, the copy shares our terminal.
        var (program, arguments) = (Assembly.GetEntryAssembly()!.Location, Environment.GetCommandLineArgs());
        using var inside = Process.Start(
            "unshare", ["--net", "env", $"{InsideVariable}=1", "dotnet", program, .. arguments[1..]]);
        using var stop = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
            signal.Cancel = Signals.Send(inside.Id, Signals.Terminate) == 0);
        await inside.WaitForExitAsync();
        return inside.ExitCode;
    }

    private static void Run(string script) => ChildProcess.RunChecked(new("sh", "-ec", script));

    private string RunIn(int node, string script) =>
        ChildProcess.RunChecked(new([.. Enter(node), "sh", "-ec", script]));

    private async Task AddAsync(int node)
    {
        var holder = _holders.Start(node, new("unshare", "--net", "sh", "-c", "echo ready; exec cat"));
        await holder.SaysAsync("ready");
        Run($"ip link add n{node} type veth peer name eth0 netns {holder.Id}");
        Run($"ip link set n{node} master br0 up");
        RunIn(node, $"ip link set lo up; ip address add {HostOf(node)}/24 dev eth0; ip link set eth0 up");
    }
}
