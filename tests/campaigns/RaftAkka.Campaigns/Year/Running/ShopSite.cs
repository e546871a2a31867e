using System.Text.Json.Nodes;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Year.Checking;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Running;

/// <summary>The machines, their load balancer and their users, and what an operator does with them.</summary>
internal sealed class ShopSite : IAsyncDisposable
{
    /// <summary>In the bucket that tests/campaigns/year/run.sh has made.</summary>
    public const string Target = "s3://backups/shop";

    private const string SecretVariable = "RaftCluster__Secret";

    // Longer than the template's, so that users see its answer.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(40);

    private readonly string _build;
    private readonly ReadinessBalancer _balancer;

    /// <param name="build">The folder that tests/campaigns/year/build.sh has filled.</param>
    /// <param name="release">The release of the first start.</param>
    /// <param name="seed">For the orders.</param>
    public ShopSite(string build, int release, int seed)
    {
        _build = build;
        Release = release;
        Servers = [.. Machines.Take(3)];
        _balancer = new(
            [.. Machines.Select(machine => machine.HttpAddress)], TimeSpan.FromSeconds(1), RequestTimeout);
        Load = new ShopLoad(_balancer, Book, new Random(seed));
        Health = new HealthWatch(Machines);
    }

    public ShopMachine[] Machines { get; } = [.. Enumerable.Range(0, 5).Select(at => new ShopMachine(at))];

    /// <summary>The list of servers that an instance gets at its next start.</summary>
    public List<ShopMachine> Servers { get; }

    /// <summary>The release that an instance runs from its next start on.</summary>
    public int Release { get; set; }

    /// <summary>Whether the instances that know the setting keep a rollback to release 1 possible.</summary>
    public bool HoldsFeatureLevel { get; set; }

    /// <summary>The environment that an instance gets at its next start.</summary>
    public Dictionary<string, string> Variables { get; } = new()
    {
        ["PayWithin"] = $"{OrderBook.PayWithin}",
        ["RaftCluster__BackupTarget"] = Target,
        ["Logging__Console__FormatterName"] = "simple",
        ["Logging__Console__FormatterOptions__SingleLine"] = "true",
        ["Logging__Console__FormatterOptions__TimestampFormat"] = "HH:mm:ss.fff ",
    };

    /// <summary>Until then, a wrong clock has left times in the backups that a restore must refuse.</summary>
    public DateTime AmbiguousUntil { get; set; }

    /// <summary>Whether a restore has followed the last removal of a server.</summary>
    public bool HasForgottenRemovals { get; set; }

    /// <summary>The one instance that the present step has killed, while the others must serve.</summary>
    public ShopMachine? LostInstance { get; set; }

    /// <summary>The list of secrets from the next start on; null while the site has certificates.</summary>
    public string? Secret => Variables.GetValueOrDefault(SecretVariable);

    public OrderBook Book { get; } = new();

    public ShopLoad Load { get; }

    public HealthWatch Health { get; }

    public void Set(string variable, string value)
    {
        Say($"$ export {variable}={value}");
        Variables[variable] = value;
    }

    /// <summary>The operator has the list at once, and each instance from its next start on.</summary>
    public void SetSecret(string list)
    {
        Variables[SecretVariable] = list;
        File.WriteAllText(ShopSettings.OperatorFile, $"raft.secret = \"{list}\"");
    }

    public void Start(ShopMachine machine)
    {
        Say($"$ start {machine.Name} with release {Release}");
        File.WriteAllText(
            Path.Combine(machine.Etc, "node.conf"),
            ShopSettings.OfServer(Servers) + (Secret is null ? ShopSettings.OfCertificates(machine) : ""));
        var release = Path.Combine(_build, "releases", $"{Release}");
        string[] hold = HoldsFeatureLevel && Release > 1 ? ["RaftCluster__HoldsFeatureLevel=true"] : [];

        // The year's certificates protect only Raft's port.
        machine.Start(
        [
            "env", .. Variables.Concat(machine.Variables).Select(pair => $"{pair.Key}={pair.Value}"),
            .. hold,
            Path.Combine(release, "Shop"), $"--contentRoot={release}", $"--urls=http://{machine.HttpAddress}",
            $"--RaftCluster:ConfigFile={machine.Etc}/node.conf",
            $"--RaftCluster:Address={machine.RaftAddress}", $"--RaftCluster:DataDirectory={machine.Data}",
            $"--PrivatePort={machine.PrivatePort}", $"--RaftCluster:RequireTls={Secret is not null}",
        ]);
    }

    /// <summary>Starts the instances, and waits until the load balancer uses them.</summary>
    public async Task StartAsync(params IReadOnlyList<ShopMachine> machines)
    {
        var began = DeployClock.Now;
        foreach (var machine in machines) Start(machine);
        foreach (var machine in machines)
            await UntilAsync($"{machine.Name} is ready", () => _balancer.IsReady(machine.Index, began));
    }

    public Task LoseAsync(ShopMachine machine)
    {
        LostInstance = machine;
        return machine.KillAsync();
    }

    /// <summary>Restarts one instance at a time, while the others are ready.</summary>
    public async Task RollAsync(params IReadOnlyList<ShopMachine> machines)
    {
        foreach (var machine in machines)
        {
            var now = DeployClock.Now;
            await UntilAsync("all are ready", () => Servers.All(one => _balancer.IsReady(one.Index, now)));
            await machine.StopAsync();
            await StartAsync(machine);
        }
    }

    /// <summary>The command line of raftakka-journal for the running cluster.</summary>
    public string[] Tool(params string[] words) =>
    [
        "raftakka-journal", .. words, "--config", ShopSettings.OperatorFile, "--cluster", "shop",
        "--seed", (Servers.Find(server => server.Started is not null) ?? Servers[0]).RaftAddress,
    ];

    /// <summary>The machine's id as a member of the journal.</summary>
    public async Task<string> IdOfAsync(ShopMachine machine) =>
        (await ReadGroupsAsync())[0]["members"]!.AsArray()
            .Single(member => $"{member!["address"]}" == machine.RaftAddress)!["id"]!.ToString();

    /// <summary>The machine that leads the journal.</summary>
    public async Task<ShopMachine> LeaderAsync()
    {
        var journal = (await ReadGroupsAsync())[0];
        var leader = journal["members"]!.AsArray().Single(one => $"{one!["id"]}" == $"{journal["leader"]}")!;
        return Servers.Single(server => server.RaftAddress == $"{leader["address"]}");
    }

    /// <summary>Waits until both groups have exactly the listed servers, all as voters.</summary>
    public async Task AwaitVotersAsync()
    {
        var expected = Servers.Select(server => $"{server.RaftAddress} voter").ToHashSet();
        await UntilAsync($"both groups have {Servers.Count} voters", async () =>
            await ReadGroupsAsync() is { Length: 2 } groups && groups.All(group => expected.SetEquals(
                group["members"]!.AsArray().Select(member => $"{member!["address"]} {member["role"]}"))));
        await TypeAsync(Tool("member", "list"));
    }

    public async ValueTask DisposeAsync()
    {
        await Health.DisposeAsync();
        foreach (var machine in Machines) machine.Dispose();
        await Load.DisposeAsync();
        await _balancer.DisposeAsync();
    }

    // The journal comes first. Without a leader, there are no groups.
    private async Task<JsonNode[]> ReadGroupsAsync() =>
        await RunAsync(Tool("member", "list", "--json")) is { Status: 0 } result
            ? [.. JsonNode.Parse(result.Out)!["groups"]!.AsArray().OfType<JsonNode>()]
            : [];
}
