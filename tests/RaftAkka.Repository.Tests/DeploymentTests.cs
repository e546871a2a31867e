using System.Globalization;
using System.Text.RegularExpressions;
using RaftAkka.Cluster;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// The files in <c>docs/deployment</c> fit each other and the code. <c>tests/campaigns/operations</c> runs
/// them.
/// </summary>
public sealed class DeploymentTests
{
    private const string Servers = "kubernetes.yaml";
    private const string Application = "kubernetes-application.yaml";
    private const string Unit = "application.service";

    // The default of HostOptions.ShutdownTimeout.
    private static readonly TimeSpan HostTimeout = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(Servers, "raftakka")]
    [InlineData(Application, "shop")]
    public void A_policy_guards_the_rollouts_of_a_set(string file, string name)
    {
        var set = Resource(file, "StatefulSet");
        var policy = Resource(file, "ValidatingAdmissionPolicy");
        var binding = Resource(file, "ValidatingAdmissionPolicyBinding");

        Assert.Equal(name, Value(set, "name: "));
        Assert.Equal(name, Value(binding, "paramRef: { name: "));
        Assert.Equal(Value(set, "app: "), Value(policy, "app: "));
        Assert.Equal(Value(policy, "name: "), Value(binding, "policyName: "));
        Assert.Equal("[Deny]", Value(binding, "validationActions: "));
    }

    // tests/campaigns/operations/rollout.sh asks a real API server.
    [Theory]
    [InlineData(Servers), InlineData(Application)]
    public void A_pod_is_restricted_and_spread_over_zones(string file)
    {
        string[] lines =
        [
            "runAsNonRoot: true", "seccompProfile: { type: RuntimeDefault }",
            "allowPrivilegeEscalation: false", "capabilities: { drop: [ALL] }",
            "- topologyKey: topology.kubernetes.io/zone",
        ];

        Assert.Empty(lines.Except(Resource(file, "StatefulSet").Split('\n', StringSplitOptions.TrimEntries)));
    }

    [Theory]
    [InlineData(Servers), InlineData(Application)]
    public void The_network_policy_has_a_rule_for_each_port_of_a_pod(string file)
    {
        var (set, policy) = (Resource(file, "StatefulSet"), Resource(file, "NetworkPolicy"));

        Assert.Equal(Value(set, "app: "), Value(policy, "app: "));
        Assert.Equal(Ports(set, "containerPort"), Ports(policy, "port"));

        static IEnumerable<string> Ports(string text, string key) =>
            Regex.Matches(text, $@" {key}: (\d+)").Select(found => found.Groups[1].Value).Distinct().Order();
    }

    [Theory]
    [InlineData(Servers, "RAFTAKKA_SECRET_FILE"), InlineData(Application, "RaftCluster__SecretFile")]
    public void A_pod_reads_the_secret_that_the_manifests_command_creates(string file, string variable)
    {
        var text = Read(file);

        Assert.Equal(Value(text, "create secret generic "), Value(text, "secretName: "));
        Assert.Equal(
            $"{Value(text, "name: secret, mountPath: ")}/{Value(text, "--from-file=").Split('=')[0]}",
            Value(text, $"name: {variable}, value: "));
    }

    [Fact]
    public void The_image_of_the_servers_has_our_version() => Assert.Equal(
        $"raftakka:{typeof(RaftCluster).Assembly.GetName().Version!.ToString(3)}",
        Value(Read(Servers), "image: "));

    [Fact]
    public void Both_units_have_the_same_sandbox() => Assert.Equal(
        Read("raftakka.service").Split("CapabilityBoundingSet=")[1],
        Read(Unit).Split("CapabilityBoundingSet=")[1]);

    [Fact]
    public void Both_manifests_have_the_same_policy() => Assert.Equal(
        Resource(Servers, "ValidatingAdmissionPolicy").Replace("raftakka", "shop", StringComparison.Ordinal),
        Resource(Application, "ValidatingAdmissionPolicy"));

    [Theory]
    [InlineData(Application, "terminationGracePeriodSeconds: ")]
    [InlineData(Unit, "TimeoutStopSec=")]
    public void An_application_is_not_killed_before_its_stop_times_out(string file, string key)
    {
        var lastPhase = RaftCluster.DefaultConfiguration()
            .GetTimeSpan("akka.coordinated-shutdown.phases.actor-system-terminate.timeout");
        var seconds = int.Parse(Value(Read(file), key).TrimEnd('s'), CultureInfo.InvariantCulture);

        Assert.True(TimeSpan.FromSeconds(seconds) > HostTimeout + lastPhase, $"{file} waits {seconds} s");
    }

    [Theory]
    [InlineData("startupProbe", "_ => false")]
    [InlineData("livenessProbe", "_ => false")]
    [InlineData("readinessProbe", "check => check.Name == \"raft-cluster\"")]
    public void Only_the_readiness_probe_needs_a_quorum(string probe, string checks)
    {
        var path = Value(Read(Application).Split($"{probe}:")[1], "path: ");

        Assert.Contains(
            $"MapHealthChecks(\"{path}\", new() {{ Predicate = {checks} }})",
            File.ReadAllText(Path.Combine(Checkout.Templates, "content/app/Program.cs")),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Application)]
    [InlineData(Unit)]
    public void A_variable_names_an_option(string file)
    {
        var named = Regex.Matches(Read(file), @"RaftCluster__(\w+)").Select(found => found.Groups[1].Value);

        Assert.NotEmpty(named);
        Assert.Empty(named.Except(typeof(RaftClusterOptions).GetProperties().Select(option => option.Name)));
    }

    private static string Read(string file) => File.ReadAllText(Checkout.PathOf("docs/deployment", file));

    private static string Resource(string file, string kind) => Assert.Single(
        Read(file).Split("\n---\n"), part => part.Contains($"\nkind: {kind}\n", StringComparison.Ordinal));

    // The word after the first occurrence of a key.
    private static string Value(string text, string key)
    {
        var found = Regex.Match(text, $@"{Regex.Escape(key)}([^\s,]+)");
        Assert.True(found.Success, $"'{key}' is missing");
        return found.Groups[1].Value;
    }
}
