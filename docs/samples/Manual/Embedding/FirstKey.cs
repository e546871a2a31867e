using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;

namespace Manual;

/// <summary>The first steps in docs/building/coordination.md.</summary>
public static class FirstKey
{
    public static void AddClient(IServiceCollection services)
    {
        services
            .AddRaftClient(options =>
            {
                options.Cluster = "demo";
                options.Seeds.Add("127.0.0.1:4051");
            })
            .AddTypedClient<IKeyValueClient, KeyValueClient>();
    }

    public static async Task PutAndGetAsync(IKeyValueClient store)
    {
        await store.PutAsync("greeting", "hello");
        var entry = await store.GetAsync("greeting");   // Null if the key does not exist.
        Console.WriteLine(entry?.ValueText);
    }
}
