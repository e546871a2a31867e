using RaftAkka.KeyValue;

namespace Manual;

/// <summary>Lists a service in the store for as long as it runs. Ten seconds after a crash, the entry is gone.</summary>
public sealed class ServiceRegistration(IKeyValueClient store, LeaseKeeper leases)
{
    public async Task RunAsync(string name, string address, Func<CancellationToken, Task> serve)
    {
        await using var lease = await leases.GrantAsync(TimeSpan.FromSeconds(10));
        await store.PutAsync($"services/{name}", address, lease.Id);
        await serve(lease.Lost);
    }
}
