using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using Wallets;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>The script of docs/building/recipes.md, beside an application.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RepairScriptTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_script_sends_commands_and_only_the_application_handles_them_and_their_messages()
    {
        await using var application = await StartAsync(isScript: false);
        await using var script = await StartAsync(isScript: true);
        var ids = Enumerable.Range(0, 30).Select(id => $"{id}").ToList();

        var ledgers = script.ClientOf<Ledger>();
        await Task.WhenAll(ids.Select(id => ledgers.ExecuteAsync(id, new Ledger.Correct(), "ticket-17")));

        var sites = await Within.Eventually(
            "each command and its message are handled",
            () => Task.WhenAll(ids.Select(id => ledgers.QueryAsync(id, new Ledger.GetSites()))),
            all => all.All(one => one.Split(' ').Length == 3));
        Assert.All(sites, one => Assert.Equal(" application application", one));
    }

    private Task<AggregateApplication> StartAsync(bool isScript) => AggregateApplication.StartAsync(
        cluster =>
        {
            cluster.Servers.Add(_server);
            if (!isScript) (cluster.DataDirectory, cluster.Address) = (_folder.Path, _server);
        },
        services => services.AddSingleton(new Site(isScript ? "script" : "application"))
            .AddAggregate<Ledger>("ledger", options => options.CallTimeout = Patience.Limit),
        akka => RepairScript.AssignRoles(akka, isScript));

    /// <summary>Its state lists the sites at which its handlers have run.</summary>
    internal sealed class Ledger : Aggregate<string>
    {
        public Ledger(Site site) : base("")
        {
            Handle<Correct>((_, _, context) => Store(site.Name).Send<Ledger>(context.Id, "corrected"));
            HandleMessage<string>((_, _) => Store(site.Name));
            HandleQuery<GetSites, string>((sites, _) => sites);
        }

        protected override string Apply(string state, object stored) => $"{state} {stored}";

        public sealed record Correct : ICommand;

        public sealed record GetSites : Typed.IQuery<string>;
    }
}
