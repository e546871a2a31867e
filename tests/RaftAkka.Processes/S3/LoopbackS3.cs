using System.Net;
using System.Net.NetworkInformation;
using Amazon.Runtime;
using Amazon.S3;
using RaftAkka.Processes.Support;
using RaftAkka.S3;
using RaftAkka.Targets;

namespace RaftAkka.Processes.S3;

/// <summary>Clients and targets for an S3 server of a test. They reach nothing but its port.</summary>
internal static class LoopbackS3
{
    public const string AccessKey = "test-access-key";
    public const string Secret = "test-secret-0123456789";

    /// <summary>The variables that give a process the keys.</summary>
    public static readonly string[] Keys =
        [$"AWS_ACCESS_KEY_ID={AccessKey}", $"AWS_SECRET_ACCESS_KEY={Secret}"];

    // A test sets these in this process, which can happen while another one starts the executable.
    private static readonly string[] SetByTests =
        ["AWS_ENDPOINT_URL_S3", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];

    /// <summary>Whether loopback is the only network, so that no mistake can reach a real service.</summary>
    public static bool IsIsolated { get; } = NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(device => device.GetIPProperties().UnicastAddresses)
        .All(own => IPAddress.IsLoopback(own.Address));

    public static void RequireIsolation() =>
        Skip.IfNot(
            IsIsolated,
            "the AWS SDK only runs where loopback is the only network: tests/release/isolated.sh");

    /// <summary>Starts the executable with a port as the endpoint of all services.</summary>
    /// <param name="port">The server's port.</param>
    /// <param name="variables">The source of credentials, and further variables, as NAME=VALUE.</param>
    /// <param name="arguments">The command line.</param>
    public static ChildProcess StartTool(int port, IEnumerable<string> variables, params string[] arguments)
    {
        RequireIsolation();
        var inherited = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => name.StartsWith("AWS_", StringComparison.Ordinal)).Union(SetByTests);
        return RunningTool.StartProgram(
            "env",
            [
                .. inherited.SelectMany(name => new[] { "-u", name }),
                $"AWS_ENDPOINT_URL=http://127.0.0.1:{port}", "AWS_REGION=us-east-1", "no_proxy=127.0.0.1",
                "AWS_EC2_METADATA_DISABLED=true", "AWS_CONFIG_FILE=/nonexistent",
                "AWS_SHARED_CREDENTIALS_FILE=/nonexistent", .. variables, Built.Executable, .. arguments,
            ]);
    }

    public static AmazonS3Client Client(int port, string secret = Secret)
    {
        RequireIsolation();
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var config = S3Clients.Configuration(usesPathStyle: true);
        config.ServiceURL = $"http://127.0.0.1:{port}";
        config.AuthenticationRegion = "us-east-1";
        config.MaxErrorRetry = 0;
        HttpClient.DefaultProxy = new WebProxy();
        return new AmazonS3Client(new BasicAWSCredentials(AccessKey, secret), config);
    }

    /// <summary>A target that repeats no request only because the machine is busy.</summary>
    public static S3Target Target(int port, string location, string secret = Secret) =>
        Target(port, location, Patience.Limit, secret);

    public static S3Target Target(int port, string location, TimeSpan silence, string secret = Secret)
    {
        var address = S3Address.Parse(location)!;
        var calls = new S3Calls(address, () => Client(port, secret)) { Limits = new SilenceLimits(silence) };
        return new S3Target(address, calls);
    }
}
