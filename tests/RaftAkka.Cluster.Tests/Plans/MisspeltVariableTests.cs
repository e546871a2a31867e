using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>A variable that names a setting, but lacks the two underscores of .NET.</summary>
[Needs(Need.Machine)]
public sealed class MisspeltVariableTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("_ReplacesEmpty=true", "__ReplacesEmpty")]
    [InlineData(".replacesempty=true", "__ReplacesEmpty")]
    [InlineData("_BACKUP_TARGET=hidden", "__BackupTarget")]
    [InlineData("_Spares__0=hidden", "__Spares")]
    [InlineData("_Secret=hidden", "__Secret")]
    [InlineData("_Tls_Password=hidden", "__Tls__Password")]
    [InlineData("_Tls__Password=hidden", "__Tls__Password")]
    public void Each_server_refuses_it_with_the_right_name_and_without_its_value(string variable, string cure)
    {
        Assert.All(Refusals($"variables: {variable}", way => way.HasServer), refusal =>
        {
            Assert.Contains($"{cure}, or remove it", refusal, StringComparison.Ordinal);
            Assert.DoesNotContain("hidden", refusal, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Each_client_refuses_it() => Assert.All(
        Refusals("variables: _Client_Timeout=7s", way => !way.HasServer),
        refusal => Assert.Contains("Raft__Client__Timeout", refusal, StringComparison.Ordinal));

    [Theory]
    [InlineData("variables: _PORT=tcp://192.0.2.1:4051; _SERVICE_HOST=192.0.2.1; _SERVICE_PORT=4051")]
    [InlineData("variables: _SPARES_PORT=tcp://192.0.2.1:4051; _ETCD_PORT_2379_TCP_PORT=2379")]
    [InlineData("variables: _DATA=/data; _KEY_PASSWORD=x; ReplacesEmpty=true")]
    [InlineData("variables: _ReplacesEmpty=false; _BackupTarget= ")]
    [InlineData("variables: _ReplacesEmpty=true | environment: ReplacesEmpty=false")]
    [InlineData("variables: _ReplacesEmpty=true | file: healing.replace-empty = off")]
    [InlineData("variables: _ReplacesEmpty=true | hocon: healing.replace-empty = on")]
    [InlineData("variables: _ReplacesEmpty=true | set: healing.replace-empty=on")]
    [InlineData("variables: _BACKUP_TARGET=bucket | code: BackupTarget=s3://bucket/shop")]
    public void A_variable_that_may_have_another_use_or_loses_nothing_is_left_alone(string inputs) =>
        Assert.All(Refusals(inputs, way => way.HasServer), Assert.Null);

    [Fact]
    public void A_list_of_servers_may_have_become_the_members() => Assert.All(
        Refusals(
            "variables: _SERVERS=127.0.0.1:4051 | code: Server=n1; Members:n1=127.0.0.1:4051",
            way => way.Name is "embedded journal"),
        Assert.Null);

    [Fact]
    public void A_variable_that_a_file_substitutes_into_another_setting_is_read()
    {
        const string Variables = "variables: _BackupSourceCluster=other";
        string[] names = ["Raft_BackupSourceCluster", "RaftNode_BackupSourceCluster"];
        Assert.All(Refusals(Variables, way => way.HasServer), Assert.NotNull);

        var file = string.Join(", ", names.Select(name => $"backup.target = ${{?{name}}}"));

        Assert.All(Refusals($"{Variables} | file: {file}", way => way.HasServer), Assert.Null);
    }

    [Theory, InlineData(true), InlineData(false)]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_start_fails_before_it_creates_a_journal(bool isCluster)
    {
        using var root = new ConfigurationManager();
        root.AddInMemoryCollection(
            [new("Shop:DataDirectory", _folder["data"]), new("Shop_Servers", "127.0.0.1:4051")]);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => HostedNode.StartAsync(akka => _ = isCluster
            ? akka.WithRaftCluster(root, "Shop")
            : akka.WithRaftPersistence(root, "Shop")));

        var cause = Assert.IsType<RaftConfigurationException>(refusal.GetBaseException());
        Assert.Contains("Shop__Servers", cause.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    private List<string?> Refusals(string inputs, Func<HostingWay, bool> isChosen)
    {
        var ways = HostingWays.All.Where(way => isChosen(way) && way.Takes(new(inputs, _folder.Path)));
        List<string?> refusals =
            [.. ways.Select(way => way.Plan(new($"{way.Least} | {inputs}", _folder.Path)).Refusal)];
        Assert.NotEmpty(refusals);
        return refusals;
    }
}
