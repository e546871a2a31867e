using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Security;

/// <summary>Which certificates Akka.Remote's port admits beside a Raft port with roles.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RemotingRolesTests : IDisposable
{
    private const string Rules = """
        akka.raft-cluster.tls.access = [
          { names = ["CN=instance"], roles = [peer, read, write, admin] }
          { names = ["CN=operator"], roles = [read, write] }
          { names = ["CN=orders", "CN=worker"], roles = [read, write], keys = ["order-"] }
        ]
        raft.tls.access = [{ names = ["CN=worker"], roles = [peer] }]
        """;

    private static readonly TimeSpan Validity = TimeSpan.FromDays(90);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task With_one_CA_it_admits_only_certificates_that_have_all_data_or_that_it_names()
    {
        var shared = Authority("shared");
        await using var node = await StartAsync(ofRaft: shared, ofRemoting: shared);

        Assert.False(await IsServedAsync(node, shared, "nobody"));
        Assert.False(await IsServedAsync(node, shared, "orders"));
        Assert.True(await IsServedAsync(node, shared, "operator"));
        Assert.True(await IsServedAsync(node, shared, "worker"));
        Assert.Contains("the role peer in raft.tls.access at the top level", await node.ReadLogAsync());
    }

    [Fact]
    public async Task With_a_CA_of_its_own_it_needs_no_rules()
    {
        var own = Authority("own");
        await using var node = await StartAsync(Authority("raft"), own);

        Assert.True(await IsServedAsync(node, own, "nobody"));
    }

    private static async Task<bool> IsServedAsync(HostedNode node, CertificateDirectory files, string name)
    {
        files.Issue(name, [], Validity);
        using var caller = ActorSystem.Create("caller", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
            akka.remote.dot-netty.tcp.transport-class = "RaftAkka.Tcp.TcpTransport, RaftAkka"
            {{Tls("raft.tls", files, name)}}
            """).WithFallback(Patience.Akka));
        var inbox = Inbox.Create(caller);
        caller.EventStream.Subscribe<AssociationErrorEvent>(inbox.Receiver);

        var port = ((ExtendedActorSystem)node.System).Provider.DefaultAddress;
        caller.ActorSelection($"{port}/user/echo").Tell("hello", inbox.Receiver);

        var answer = await inbox.ReceiveAsync(Patience.Limit);
        await caller.Terminate();
        return answer is "hello";
    }

    private static string Tls(string section, CertificateDirectory files, string name) => $$"""
        {{section}} {
          enabled = on, directory = {{HoconPath.Quoted(files.Path)}}
          authorities = [ca.pem], certificate = {{name}}.pem, key = {{name}}.key
        }

        """;

    private CertificateDirectory Authority(string name)
    {
        var files = new CertificateDirectory(_folder[name], TimeProvider.System);
        files.CreateAuthority(name, Validity);
        files.Issue("instance", ["127.0.0.1"], Validity);
        return files;
    }

    private async Task<HostedNode> StartAsync(CertificateDirectory ofRaft, CertificateDirectory ofRemoting)
    {
        var tls = Tls("akka.raft-cluster.tls", ofRaft, "instance") + Tls("raft.tls", ofRemoting, "instance");
        var address = $"127.0.0.1:{FreePorts.Find(1).Single()}";
        var node = await HostedNode.StartAsync(akka => akka
            .AddHocon(tls + Rules, HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.Address) = (_folder["data"], address);
                options.Servers.Add(address);
                options.UseRaftTransport = true;
            }));
        node.System.ActorOf(Echo.Props, "echo");
        return node;
    }
}
