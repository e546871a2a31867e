using Grpc.Core;

namespace RaftAkka.Etcd.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdRevocationTests : IAsyncLifetime
{
    private readonly EndpointCluster _cluster = new()
    {
        Rules = """{ names = ["CN=ann", "CN=lost"], roles = [read, write] }""",
    };

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_revoked_certificate_loses_its_open_watch_and_others_keep_theirs()
    {
        var ann = _cluster.ConnectAs("ann");
        using var kept = ann.Watch();
        using var lost = _cluster.ConnectAs("lost").Watch();
        await kept.CreateAsync("k");
        await lost.CreateAsync("k");

        _cluster.Revoke("lost");

        await Assert.ThrowsAsync<RpcException>(lost.NextAsync);
        await ann.PutAsync("k");
        Assert.Single((await kept.NextAsync()).Events);
    }
}
