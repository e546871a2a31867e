using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>
/// Each way of hosting takes each row of the tables of settings from each of its sources, alone and over
/// all weaker sources.
/// </summary>
[Needs(Need.Machine)]
public sealed class EverySettingTests : IDisposable
{
    private static readonly string[] Sources =
        ["code", "set", "arguments", "environment", "json", "hocon", "file"];

    // A server has either a list of servers or members, and WithRaftCluster decides the latter's settings.
    private static readonly string[] WithMembers = ["members", "join", "group", "client.seeds"];
    private static readonly string[] WithServers = ["servers", "address", "backup.restore"];

    private readonly TempFolder _folder = new();

    // An embedded server has no addresses, and so refuses their settings.
    public static TheoryData<string> Ways => [.. HostingWays.All.Select(way => way.Name)
        .Where(name => !name.StartsWith("embedded", StringComparison.Ordinal) && name != "cluster client")];

    public void Dispose() => _folder.Dispose();

    [Theory, MemberData(nameof(Ways))]
    public void Each_source_gives_every_setting_and_beats_the_weaker_ones(string name)
    {
        var way = HostingWays.All.Single(known => known.Name == name);
        var sources = way.Sources.Split(' ').Intersect(Sources).ToList();

        foreach (var samples in SetsOf(way))
            foreach (var (at, source) in sources.Index())
            {
                AssertTakes(way, samples, source, sources[(at + 1)..]);
                if (source != "code") AssertTakes(way, samples, source, weaker: []);
            }
    }

    private static IEnumerable<List<SettingSample>> SetsOf(HostingWay way)
    {
        // A journal and a cluster have one section, in which a client shares its server's names and TLS.
        var hasOneSection = way.Name.StartsWith("journal", StringComparison.Ordinal)
            || way.Name.StartsWith("cluster", StringComparison.Ordinal);
        var ownOfClient = SettingSample.OfClient
            .Where(one => one.Key.StartsWith("client.", StringComparison.Ordinal));
        if (!way.HasServer)
        {
            var ownTls = SettingSample.OfTls.Select(one => one with { Name = $"Client:{one.Name}" });
            yield return hasOneSection
                ? [.. ownOfClient, .. SettingSample.OfTls]
                : [.. SettingSample.OfClient, .. ownTls];
            yield break;
        }

        List<SettingSample> all = [.. SettingSample.OfServer, .. SettingSample.OfTls];
        if (hasOneSection || way.Name == "AddRaft") all.AddRange(ownOfClient);
        yield return all.FindAll(one => !WithMembers.Contains(one.Key));
        if (!way.Name.StartsWith("cluster", StringComparison.Ordinal))
            yield return all.FindAll(one => !WithServers.Contains(one.Key));
    }

    private void AssertTakes(HostingWay way, List<SettingSample> samples, string source, List<string> weaker)
    {
        var strong = samples.FindAll(
            one => source != "code" || way.Options!.GetProperty(one.Property) is not null);

        // WithRaft ignores a section that would lead a complete application to another cluster.
        var weak = samples.FindAll(one => !way.Name.StartsWith("WithRaft", StringComparison.Ordinal)
            || one.Key != "cluster-id");

        // Code gets the options with the section's list in them, and adds to that.
        if (source == "code") weak.RemoveAll(one => one.Key == "servers");
        var parts = weaker.SelectMany(other => weak.Select(one => one.In(other, one.Weak)))
            .Concat(strong.Select(one => one.In(source, one.Strong)));

        var plan = way.Plan(new PlanInputs(string.Join(" | ", parts), _folder.Path));

        Assert.True(plan.Refusal is null, $"{source}: {plan.Refusal}");
        foreach (var sample in strong)
        {
            var part = sample.Key.StartsWith("tls.", StringComparison.Ordinal) ? ""
                : sample.Name.StartsWith("Client:", StringComparison.Ordinal) ? "client"
                : "server";
            var values = plan.All
                .Where(fact => fact.Name == sample.Property)
                .Where(fact => fact.Part.EndsWith(part, StringComparison.Ordinal))
                .Select(fact => Plain(fact.Value)).ToList();
            var groups = way.Name.StartsWith("cluster", StringComparison.Ordinal) ? 2 : 1;
            Assert.True(
                values.Count >= groups && values.TrueForAll(value => value == sample.Expected),
                $"{sample.Key} from {source} is [{string.Join(", ", values)}]; expected {sample.Expected}");
        }
    }

    // Each group of a cluster has a folder in the data directory.
    private string Plain(string value) => value.Trim('"').Replace(_folder.Path, "TMP").Replace('\\', '/')
        .Replace("/journal", "").Replace("/leases", "");
}
