var builder = DistributedApplication.CreateBuilder(args);

string[] servers = ["127.0.0.1:4061", "127.0.0.1:4062", "127.0.0.1:4063"];

// No instance waits for another: at the first start, none is ready before all three run.
for (var number = 1; number <= servers.Length; number++)
    builder.AddProject<Projects.App>($"copy{number}", launchProfileName: null)
        .WithHttpEndpoint(port: 5000 + number)
        .WithHttpHealthCheck("/ready")
        .WithEnvironment("OTEL_METRIC_EXPORT_INTERVAL", "2000")   // Milliseconds. The default is a minute.
        .WithEnvironment("Logging__LogLevel__Microsoft.Extensions.Diagnostics.HealthChecks", "Critical")
        .WithEnvironment("RaftCluster__Servers", string.Join(',', servers))
        .WithEnvironment("RaftCluster__Address", servers[number - 1])
        .WithEnvironment("RaftCluster__DataDirectory", "../data/aspire-" + number)
        .WithEnvironment("RaftCluster__BackupTarget", "../data/aspire-backups");

builder.Build().Run();
