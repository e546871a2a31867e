using System.Security.Cryptography;
using System.Text;

var builder = DistributedApplication.CreateBuilder(args);

string[] servers = ["127.0.0.1:4061", "127.0.0.1:4062", "127.0.0.1:4063"];

// A new secret for each run, in the form that 'raftakka secret' prints. No stored data depends on it.
var body = "raftakka1_" + RandomNumberGenerator.GetHexString(64, lowercase: true);
var checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(body)), 0, 4);
var secret = builder.AddParameter("secret", body + checksum, secret: true);

// No instance waits for another: at the first start, none is ready before all three run.
for (var number = 1; number <= servers.Length; number++)
    builder.AddProject<Projects.App>($"copy{number}", launchProfileName: null)
        .WithHttpEndpoint(port: 5000 + number)
        .WithHttpHealthCheck("/ready")
        .WithEnvironment("OTEL_METRIC_EXPORT_INTERVAL", "2000")   // Milliseconds. The default is a minute.
        .WithEnvironment("PrivatePort", "510" + number)
        .WithEnvironment("RaftCluster__Secret", secret)
        .WithEnvironment("RaftCluster__Servers", string.Join(',', servers))
        .WithEnvironment("RaftCluster__Address", servers[number - 1])
        .WithEnvironment("RaftCluster__DataDirectory", "../data/aspire-" + number)
        .WithEnvironment("RaftCluster__BackupTarget", "../data/aspire-backups");

builder.Build().Run();
