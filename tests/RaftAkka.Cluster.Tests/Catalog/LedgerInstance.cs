using System.Reflection;
using System.Runtime.Loader;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Aggregates.Releases;
using RaftAkka.Hosting;
using RaftAkka.Persistence.Connections;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>Compiles a <see cref="LedgerRelease"/>, and runs it as the only instance.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class LedgerInstance(IHost host, Assembly program) : IAsyncDisposable
{
    public static async Task<LedgerInstance> StartAsync(LedgerRelease release, string data, string views)
    {
        using var image = new MemoryStream(CompiledRelease.Compile("Ledger", [release.Source]));
        var program = new AssemblyLoadContext("release").LoadFromStream(image);
        var host = new HostBuilder().ConfigureServices(services =>
        {
            Call(program, "Add", services, views);
            services.AddPatientAkka("ledger", akka => akka
                .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
                .WithExtension<JournalTestKitProvider>().WithTypedValues(program).WithRaftCluster(data));
        }).Build();
        await host.StartAsync();
        return new LedgerInstance(host, program);
    }

    /// <returns>Null if the release runs.</returns>
    public async Task<string?> RefusalAsync()
    {
        var system = host.Services.GetRequiredService<ActorSystem>();
        var gate = JournalConnection.Of(system, "akka.persistence.journal.raft").Release.Gate;
        await gate.Judged.WaitAsync(Patience.Limit);
        return gate.Refusal;
    }

    public Task<long> BookAsync(string id, int[] amounts, int fee) =>
        (Task<long>)Call(program, "BookAsync", host.Services, id, amounts, fee)!;

    public Task<long> StateAsync(string id) => (Task<long>)Call(program, "StateAsync", host.Services, id)!;

    public Task<long> RowAsync(string id) => (Task<long>)Call(program, "RowAsync", host.Services, id)!;

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    private static object? Call(Assembly program, string method, params object[] arguments) =>
        program.GetType("App", throwOnError: true)!.GetMethod(method)!.Invoke(null, arguments);
}
