using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace Manual;

/// <summary>One instance with a real journal, on which a test runs an example.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class SampleHost(IHost host) : IAsyncDisposable
{
    public ActorSystem System => Get<ActorSystem>();

    public JournalTestKit Kit => JournalTestKit.Get(System);

    // The examples of different pages reuse names, so each test chooses its typed values.
    public static async Task<SampleHost> StartAsync(
        Func<Type, bool> isTyped, Action<AkkaConfigurationBuilder> configure,
        Action<IServiceCollection>? add = null)
    {
        var typed = new TypedValueOptions(typeof(SampleHost).Assembly, typeof(Shop.Placed).Assembly)
        {
            Includes = type => isTyped(type) || type.DeclaringType == typeof(AnyOrder),
        };
        var host = new HostBuilder().ConfigureServices(services =>
        {
            services.AddAkka("shop", akka => configure(akka
                .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend)
                .WithExtension<JournalTestKitProvider>()
                .WithTypedValues(typed)));
            services.AddAggregate<AnyOrder>("order");
            add?.Invoke(services);
        }).Build();
        await host.StartAsync();
        return new SampleHost(host);
    }

    public T Get<T>() where T : notnull => host.Services.GetRequiredService<T>();

    /// <summary>Lets an aggregate store an event under the persistence id <c>order-ID</c>.</summary>
    public Task StoreAsync(string id, object newEvent) =>
        Get<IAggregateClient<AnyOrder>>().ExecuteAsync(id, new AnyOrder.Keep(newEvent));

    public Task EraseAsync(string id) => Get<IAggregateClient<AnyOrder>>().EraseAsync(id);

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    private sealed class AnyOrder : Aggregate<int>
    {
        public AnyOrder() : base(0) => Handle<Keep>((_, keep) => Store(keep.Event));

        protected override int Apply(int count, object stored) => count + 1;

        public sealed record Keep(object Event) : ICommand;
    }
}
