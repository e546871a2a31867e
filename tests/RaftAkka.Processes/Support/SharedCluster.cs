namespace RaftAkka.Processes.Support;

/// <summary>
/// Three servers for the tests of a class. Each test has its own keys, and leaves all servers running.
/// </summary>
public sealed class SharedCluster : IAsyncLifetime
{
    internal Cluster Cluster { get; private set; } = null!;

    public async Task InitializeAsync() => Cluster = await Cluster.StartThreeAsync();

    public Task DisposeAsync()
    {
        Cluster?.Dispose();
        return Task.CompletedTask;
    }
}
