using System.Net;
using System.Net.Sockets;
using System.Text;
using Amazon.Runtime;
using Amazon.S3.Model;
using RaftAkka.S3;
using RaftAkka.Targets;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes.S3;

/// <summary>The S3 target with bad settings, and with a server that the test plays.</summary>
[Needs(Need.Sockets | Need.Machine)]
public sealed class S3FailureTests : IDisposable
{
    private const string Location = "s3://backups/shop";

    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly S3Address Address = S3Address.Parse(Location)!;

    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public S3FailureTests()
    {
        LoopbackS3.RequireIsolation();
        _server.Start();
    }

    private int Port => ((IPEndPoint)_server.LocalEndpoint).Port;

    [SkippableFact]
    public void The_package_is_found_by_name_without_a_request()
    {
        using var target = BackupTargets.At("s3://backups/shop/");

        Assert.Equal(Location, Assert.IsType<S3Target>(target).Location);
    }

    // It only computes the address, and sends nothing.
    [SkippableTheory]
    [InlineData("", "http://localhost:{0}/backups/")]
    [InlineData("?path-style=off", "http://backups.localhost:{0}/")]
    public void The_endpoint_in_the_environment_is_used_in_place_of_the_region(string options, string url)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        Environment.SetEnvironmentVariable("AWS_ENDPOINT_URL_S3", $"http://localhost:{Port}");
        Environment.SetEnvironmentVariable("AWS_REGION", "eu-west-1");
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", LoopbackS3.AccessKey);
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", LoopbackS3.Secret);

        using var client = S3Clients.For(S3Address.Parse(Location + options)!);

        var endpoint =
            client.DetermineServiceOperationEndpoint(new ListObjectsV2Request { BucketName = "backups" });
        Assert.Equal(url.Replace("{0}", $"{Port}", StringComparison.Ordinal), endpoint.URL);
    }

    [SkippableTheory]
    [InlineData("s3://key:hunter2@backups/shop"), InlineData("s3://backups/shop?secret=hunter2")]
    [InlineData("https://key:hunter2@127.0.0.1/backups")]
    [InlineData("s3://backups?sse=hunter2"), InlineData("s3://backups?sse=AES256&kms-key=hunter2")]
    [InlineData("s3://backups?kms-key=hunter2"), InlineData("s3://backups?sse=aws:kms&kms-key=")]
    [InlineData("s3://backups?path-style"), InlineData("s3://backups?path-style=on&path-style=off")]
    [InlineData("s3://"), InlineData("s3://backups//shop")]
    public void An_invalid_address_is_refused_and_not_repeated(string location) =>
        Assert.DoesNotContain(
            "hunter2", Assert.Throws<BackupTargetException>(() => BackupTargets.At(location)).Message);

    [SkippableFact]
    public void A_server_that_is_down_fails_the_upload()
    {
        using var target = LoopbackS3.Target(FreePorts.Find(1)[0], Location);

        var failure = Assert.Throws<BackupTargetException>(() => target.Put("raft/a", [1], Never));

        Assert.Contains("write shop/raft/a", failure.Message);
        Assert.Contains("refused", failure.Message);
    }

    [SkippableFact]
    public void A_server_that_never_answers_fails_the_call()
    {
        using var target = LoopbackS3.Target(Port, Location, silence: TimeSpan.FromMilliseconds(5));

        var failure = Assert.Throws<BackupTargetException>(() => target.List("", Never));

        Assert.Contains("no answer within", failure.Message);
    }

    [SkippableTheory, InlineData(HttpStatusCode.OK), InlineData(HttpStatusCode.ServiceUnavailable)]
    public async Task A_body_that_never_ends_fails_the_call(HttpStatusCode status)
    {
        using var server = new StallingServer(status);
        using var target = LoopbackS3.Target(server.Port, Location, silence: TimeSpan.FromMilliseconds(30));

        var listing = Task.Run(() => target.List("", Never)).WaitAsync(Patience.Limit);

        var failure = await Assert.ThrowsAsync<BackupTargetException>(() => listing);
        Assert.Contains("no answer within", failure.Message);
    }

    [SkippableFact]
    public async Task An_answer_that_quotes_a_secret_is_left_out()
    {
        const string body = "<Error><Code>InvalidToken</Code><Message>bad token hunter2</Message></Error>";
        var answering =
            AnswerAsync($"HTTP/1.1 400 Bad Request\r\nContent-Length: {body.Length}\r\n\r\n{body}");
        using var target = LoopbackS3.Target(Port, Location);

        var failure = Assert.Throws<BackupTargetException>(() => target.Get("raft/a", Never));

        Assert.Contains("400 InvalidToken", failure.Message);
        Assert.DoesNotContain("hunter2", failure.ToString());
        await answering;
    }

    [SkippableFact]
    public async Task A_download_that_breaks_continues_with_the_rest_of_the_same_object()
    {
        using var target = LoopbackS3.Target(Port, Location);
        var reading = Task.Run(() => target.Get("raft/a", Never));

        await AnswerAsync("HTTP/1.1 200 OK\r\nETag: \"v-1\"\r\nContent-Length: 9\r\n\r\nhalf");
        var second = await AnswerAsync("HTTP/1.1 206 Partial Content\r\nContent-Length: 5\r\n\r\n rest");

        Assert.Equal("half rest", Encoding.ASCII.GetString(await reading));
        Assert.Contains("Range: bytes=4-8", second);
        Assert.Contains("If-Match: \"v-1\"", second);
    }

    [SkippableFact]
    public async Task A_download_that_cannot_continue_is_an_error_and_no_shorter_object()
    {
        using var target = LoopbackS3.Target(Port, Location);
        var answering = AnswerAsync("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf");
        using var content = target.Open("raft/a", Never);
        await answering;
        _server.Stop();

        Assert.Throws<BackupTargetException>(() => content.CopyTo(Stream.Null));
    }

    [SkippableFact]
    public void A_failing_source_of_credentials_is_not_quoted_and_is_asked_again()
    {
        var attempts = 0;
        var calls = new S3Calls(Address, () => throw new AmazonClientException($"hunter2, try {++attempts}"));
        using var target = new S3Target(Address, calls);

        Assert.Throws<BackupTargetException>(() => target.List("", Never));
        var failure = Assert.Throws<BackupTargetException>(() => target.List("", Never));

        Assert.Equal(2, attempts);
        Assert.Contains("AWS_ACCESS_KEY_ID", failure.Message);
        Assert.DoesNotContain("hunter2", failure.ToString());
    }

    public void Dispose() => _server.Dispose();

    // Returns the request's head.
    private Task<List<string>> AnswerAsync(string answer) => Task.Run(async () =>
    {
        using var client = await _server.AcceptTcpClientAsync().WaitAsync(Patience.Limit);
        var stream = client.GetStream();
        using var request = new StreamReader(stream);
        List<string> head = [];
        while (await request.ReadLineAsync() is { Length: > 0 } line) head.Add(line);

        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
        return head;
    });
}
