namespace RaftAkka.Processes.Support;

/// <summary>One server for the tests of a class. They leave it running, and each has its own keys.</summary>
public sealed class SharedServer : IAsyncLifetime, IDisposable
{
    private readonly OneServer _server = new();
    private ChildProcess? _node;

    public int Port => _server.Port;

    public string Address => _server.Address;

    public string ClientFile => _server.ClientFile;

    public string[] Seed => ["--seed", Address, .. Patient.Timeout];

    public async Task InitializeAsync() => _node = await _server.StartAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _node?.Dispose();
        _server.Dispose();
    }
}
