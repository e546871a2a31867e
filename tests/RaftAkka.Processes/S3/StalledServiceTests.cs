using System.Net;
using RaftAkka.Processes.Support;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes.S3;

/// <summary>A server process whose AWS SDK waits for the body of an answer.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class StalledServiceTests : IDisposable
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    // With one thread for sockets and one in the pool, the server stops if the SDK blocks either.
    private static readonly string[] FewestThreads =
        ["DOTNET_PROCESSOR_COUNT=1", "DOTNET_ThreadPool_ForceMaxWorkerThreads=1"];

    private readonly string _http = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private readonly OneServer _server = new();
    private readonly TempFolder _folder = new();

    [SkippableTheory, InlineData(HttpStatusCode.OK), InlineData(HttpStatusCode.ServiceUnavailable)]
    public async Task A_server_serves_while_the_bucket_holds_back_a_body(HttpStatusCode status)
    {
        using var bucket = new StallingServer(status);
        using var node = await StartAsync(bucket, [.. LoopbackS3.Keys, .. FewestThreads]);

        Assert.StartsWith("GET /backups", await bucket.FirstRequestAsync(), StringComparison.Ordinal);

        await AssertServesAsync(node);
    }

    [SkippableFact]
    public async Task A_server_serves_while_the_token_service_holds_back_the_credentials_of_a_role()
    {
        using var tokens = new StallingServer(HttpStatusCode.OK);
        using var node = await StartAsync(tokens, [.. Role(), .. FewestThreads]);

        Assert.StartsWith("POST / ", await tokens.FirstRequestAsync(), StringComparison.Ordinal);

        await AssertServesAsync(node);
    }

    // The SDK asks with a client that no factory reaches, so an update of it could begin to block.
    [SkippableFact]
    public async Task A_server_with_inline_completions_serves_while_a_container_s_credentials_are_held_back()
    {
        using var agent = new StallingServer(HttpStatusCode.OK);
        var source = $"AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:{agent.Port}/credentials";
        using var node = await StartAsync(agent, [source, $"{InlineCompletions}=1", .. FewestThreads]);

        Assert.StartsWith("GET /credentials", await agent.FirstRequestAsync(), StringComparison.Ordinal);

        await AssertServesAsync(node);
    }

    [SkippableTheory, InlineData(false), InlineData(true)]
    public async Task A_server_stops_while_it_waits_for_a_body(bool hasRole)
    {
        using var service = new StallingServer(HttpStatusCode.OK);
        using var node = await StartAsync(service, hasRole ? Role() : LoopbackS3.Keys);
        await service.FirstRequestAsync();
        await node.SaysAsync("raft node n1 is ready");

        node.Signal(Signals.Terminate);

        Assert.Equal(0, (await node.EndedAsync()).Status);
    }

    // The variable would run every library of the server, and of this program, on the threads of the sockets.
    [SkippableFact]
    public async Task A_program_that_supplies_credentials_inherits_no_inline_completions()
    {
        File.WriteAllText(_folder["supply.sh"], $$"""
            echo "${{InlineCompletions}}" >'{{_folder["inherited"]}}'
            echo '{"Version": 1, "AccessKeyId": "{{LoopbackS3.AccessKey}}", "SecretAccessKey": "secret"}'
            """);
        File.WriteAllLines(
            _folder["profiles"], ["[default]", $"credential_process = sh {_folder["supply.sh"]}"]);
        using var bucket = new StallingServer(HttpStatusCode.OK);
        using var node = await StartAsync(bucket, [$"AWS_SHARED_CREDENTIALS_FILE={_folder["profiles"]}"]);

        await bucket.FirstRequestAsync();

        var given = Environment.GetEnvironmentVariable(InlineCompletions);
        Assert.Equal($"{given}\n", File.ReadAllText(_folder["inherited"]));
    }

    public void Dispose()
    {
        _server.Dispose();
        _folder.Dispose();
    }

    private string[] Role()
    {
        File.WriteAllText(_folder["token"], "test-token");
        return [$"AWS_WEB_IDENTITY_TOKEN_FILE={_folder["token"]}", "AWS_ROLE_ARN=arn:aws:iam::0:role/test"];
    }

    // An empty server would wait for a listing before it bootstraps its cluster, so it gets the target later.
    private async Task<ChildProcess> StartAsync(StallingServer service, string[] variables)
    {
        LoopbackS3.RequireIsolation();
        using (await _server.StartAsync())
            Assert.Equal(0, (await EmbeddedTool.RunAsync("put", "a", "1", "--seed", _server.Address)).Status);

        File.AppendAllText(_server.NodeFile, "\nraft.backup.target = \"s3://backups/shop\"\n");
        return LoopbackS3.StartTool(service.Port, variables, "node", _server.NodeFile, "--http", _http);
    }

    private async Task AssertServesAsync(ChildProcess node)
    {
        await node.SaysAsync("raft node n1 is ready");
        await using var client = new TestClient(_server.ClientFile);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.Timeout = Patience.Limit;
        for (var number = 0; number < 20; number++)
        {
            await client.Keys.PutAsync("a", $"{number}");
            Assert.Equal("ok\n", await http.GetStringAsync($"http://{_http}/health/live"));
        }
    }
}
