using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Hosts;
using RaftAkka.Processes.Support;
using RaftAkka.Tls;

namespace RaftAkka.Processes;

/// <summary>Processes with a secret, and clients with the same, another, or none.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class SecretTests : IDisposable
{
    private const string Variable = "RAFTAKKA_SECRET", FileVariable = "RAFTAKKA_SECRET_FILE";

    private readonly TempFolder _folder = new();
    private readonly string _other = Secrets.New();

    public void Dispose() => _folder.Dispose();

    [FactOn(Systems.Linux)]
    public async Task Each_port_of_three_instances_but_the_web_servers_refuses_a_client_without_the_secret()
    {
        var setup = new DeploySetup(_folder.Path, DeploySetup.OnLoopback()).WithSecret();
        var secret = await File.ReadAllTextAsync(setup.SecretFile!);
        using var copies = new ServiceCopies(setup);
        var instances = Enumerable.Range(0, 3).Select(copy => copies.Start(copy, release: 3)).ToList();
        await Task.WhenAll(instances.Select(one => one.Listening)).WaitAsync(Patience.Limit);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Within.Eventually(
            "three members are up",
            () => http.GetFromJsonAsync<string[]>($"http://{setup.Hosts[0].Http}/members"),
            members => members!.Length == 3);

        var ports = instances.SelectMany(one => ListeningPortsOf(one.Child.Id))
            .Select(port => $"127.0.0.1:{port}").Except(setup.Hosts.Select(host => host.Http)).ToList();

        Assert.Equal(6, ports.Count);
        Assert.All(await DialAsync(ports, secret), Assert.Null);
        await AssertRefusedAsync("off", "It may need TLS, which is off here (raft.secret");
        await AssertRefusedAsync(_other, "it has another secret");

        // This client accepts the instances, so only their own check can stop it.
        await AssertRefusedAsync(
            $"{_other},{secret}", "It may not trust the secret with which this process signs");

        async Task AssertRefusedAsync(string secrets, string reason) => Assert.All(
            await DialAsync(ports, secrets),
            refusal => Assert.Contains(reason, refusal, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_and_the_tool_take_the_secret_from_a_variable_or_a_file()
    {
        var secret = (await RunningTool.RunAsync("secret")).Out;
        await File.WriteAllTextAsync(_folder["secret"], secret);
        using var server = new OneServer(more: $"secret-file = {HoconPath.Quoted(_folder["secret"])}");
        using var node = await server.StartAsync("--log-level", "debug");

        var refused = await RunAsync(Variable, _other, "status", "--seed", server.Address);
        var put = await RunAsync(Variable, secret, "put", "--config", server.ClientFile, "k", "v");
        var got = await RunAsync(FileVariable, _folder["secret"], "get", "--config", server.ClientFile, "k");
        var mistyped = await RunAsync(Variable, secret[..^2], "status", "--seed", server.Address);

        var (right, wrong) = (ClusterSecret.Parse(secret.Trim()), ClusterSecret.Parse(_other));
        Assert.Equal((0, 0, "v", 2), (put.Status, got.Status, got.Out, mistyped.Status));
        Assert.Contains($"{Variable} is not a secret: it has 81", mistyped.Error, StringComparison.Ordinal);
        Assert.Contains(Naming(right, wrong), refused.Out + refused.Error, StringComparison.Ordinal);

        // The tool refuses the node before it shows its own certificate, so the node knows one fingerprint.
        await node.ComplainsAsync(
            $"may not trust the secret with which this process signs ({right.Fingerprint})");
        Assert.DoesNotMatch(
            $"{secret[10..42]}|{_other[10..42]}", $"{node.Out}{node.Error}{refused}{put}{got}{mistyped}");

        static string Naming(ClusterSecret theirs, ClusterSecret own) =>
            $"it has another secret. Its secret has the fingerprint {theirs.Fingerprint}, and this process "
            + $"trusts only {own.Fingerprint}";
    }

    private static Task<Ended> RunAsync(string variable, string value, params string[] arguments)
    {
        var launch = RunningTool.LaunchOf(arguments);
        launch.Variables[variable] = value;
        return ChildProcess.RunAsync(launch);
    }

    // proc(5): the second field is the local address, the fourth the state, and the tenth the socket's inode.
    private static List<int> ListeningPortsOf(int process)
    {
        var sockets = new DirectoryInfo($"/proc/{process}/fd").GetFileSystemInfos()
            .Select(descriptor => descriptor.LinkTarget).ToHashSet();
        return
        [
            .. from table in (string[])["tcp", "tcp6"]
            where File.Exists($"/proc/{process}/net/{table}")
            from line in File.ReadLines($"/proc/{process}/net/{table}")
            let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where fields[3] == "0A" && sockets.Contains($"socket:[{fields[9]}]")
            select int.Parse(fields[1].Split(':')[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture),
        ];
    }

    /// <summary>Sends a message to each address from an ordinary actor system.</summary>
    /// <returns>For each address, why it was refused; null if Akka.Remote has answered there.</returns>
    private static async Task<List<string?>> DialAsync(List<string> addresses, string secrets)
    {
        using var system = ActorSystem.Create("client", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.remote.dot-netty.tcp.transport-class = "RaftAkka.Tcp.TcpTransport, RaftAkka"
            raft.secret = "{{secrets}}"
            """).WithFallback(Patience.Akka));
        var dials = RaftHost.Of(system).Dials;
        foreach (var address in addresses)
            system.ActorSelection($"akka.tcp://wallets@{address}/user").Tell(new Identify(null));

        await Within.Eventually(
            "each dial has ended",
            () => addresses.TrueForAll(one => dials.HasAccepted(one) || dials.At(one) != null));
        var refusals = addresses.ConvertAll(address => dials.At(address)?.Reason);
        await system.Terminate();
        return refusals;
    }
}
