namespace RaftAkka.Processes.Support;

/// <summary>
/// Three servers for the tests of a class. Each test has its own keys, and leaves all servers running.
/// </summary>
public class SharedCluster : IAsyncLifetime
{
    internal Cluster Cluster { get; private set; } = null!;

    /// <summary>Something more below <c>raft</c>, on every server.</summary>
    protected virtual string Settings => "";

    public async Task InitializeAsync() => Cluster = await Cluster.StartThreeAsync(Settings);

    public Task DisposeAsync()
    {
        Cluster?.Dispose();
        return Task.CompletedTask;
    }
}
