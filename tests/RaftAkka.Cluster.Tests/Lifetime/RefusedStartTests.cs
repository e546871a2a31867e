using System.Net;
using System.Net.Sockets;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using RaftAkka.AspNetCore;
using RaftAkka.Hosting;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>How a web application ends that calls <c>ExitOnConfigurationError</c>.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class RefusedStartTests : IDisposable
{
    private const string Frame = "   at ";
    private const string Taken = "TAKEN";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [TheoryOn(Systems.Linux)]
    [InlineData("--AkkaPort=many", "'AkkaPort'")]
    [InlineData("--Refuse=main", "The test has 1 mistake")]
    [InlineData("--Refuse=actors", "The test has 1 mistake")]
    [InlineData("--RaftCluster:Servres=a:1", "Servres")]
    [InlineData("--RaftCluster:SecretFile=missing", "missing")]
    [InlineData("--Hocon=akka.loggers=[Missing]", "Missing")]
    [InlineData("--RaftCluster:DataDirectory=/dev/null/data", "/dev/null/data")]
    [InlineData($"--RaftCluster:Servers=127.0.0.1:{Taken}", Taken)]
    [InlineData($"--AkkaPort={Taken}", Taken)]
    [InlineData($"--AkkaPort={Taken} --RaftCluster:UseRaftTransport=true", Taken)]
    [InlineData("--Refuse=socket", "urls")]
    [InlineData($"--urls=http://127.0.0.1:{Taken}", Taken)]
    public async Task A_refusal_at_any_stage_is_one_message_and_the_status_2(string settings, string named)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = $"{((IPEndPoint)other.LocalEndpoint).Port}";

        var ended = await RunAsync(settings.Replace(Taken, port, StringComparison.Ordinal).Split(' '));

        var output = $"status {ended.Status}\n{ended.Out}\n{ended.Error}";
        Assert.True(ended.Status == 2 && !output.Contains(Frame, StringComparison.Ordinal), output);
        Assert.Contains(named == Taken ? port : named, ended.Error, StringComparison.Ordinal);
        Assert.DoesNotMatch("Hosting failed|Unable to start", ended.Out);
    }

    [FactOn(Systems.Linux)]
    public async Task A_bug_in_the_start_keeps_its_stack_trace()
    {
        var ended = await RunAsync("--Refuse=bug");

        Assert.NotEqual(2, ended.Status);
        Assert.Contains(Frame, ended.Out, StringComparison.Ordinal);
        Assert.Contains(Frame, ended.Error, StringComparison.Ordinal);
    }

    [FactOn(Systems.Linux)]
    public async Task A_start_that_succeeds_hides_no_error_and_later_ones_keep_their_traces()
    {
        var ended = await RunAsync("--Refuse=later");

        Assert.NotEqual(2, ended.Status);
        Assert.Matches(@"\[1\]\s+The test has 1 mistake", ended.Out);
        Assert.Matches(@"\[2\]\s+Later\s+\S+Exception: The test has 1 mistake", ended.Out);
        Assert.Contains(Frame, ended.Error, StringComparison.Ordinal);
    }

    internal static async Task RunApplicationAsync(string[] arguments)
    {
        var builder = WebApplication.CreateBuilder(arguments);
        builder.ExitOnConfigurationError();
        var (settings, stage) = (builder.Configuration, builder.Configuration["Refuse"]);
        var akkaPort = settings.GetValue<int>("AkkaPort");
        var refusal = new RaftConfigurationException("The test", ["It refuses."]);
        if (stage is "main") throw refusal;
        if (stage is "socket") throw new SocketException((int)SocketError.AccessDenied);   // As Kestrel does.

        builder.Services.AddPatientAkka("shop", akka => akka
            .AddHocon($"akka.remote.dot-netty.tcp.port = {akkaPort}", HoconAddMode.Append)
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>())
            .WithRaftCluster(settings, "RaftCluster")
            .AddHocon(settings["Hocon"] ?? "", HoconAddMode.Prepend)
            .WithActors((_, _) =>
            {
                if (stage is "actors") throw refusal;
                if (stage is "bug") throw new InvalidOperationException();
            }));
        await using var app = builder.Build();
        if (stage is "later") app.Logger.Log(LogLevel.Error, 1, "Early", refusal, (text, _) => text);
        await app.StartAsync();

        app.Logger.Log(LogLevel.Error, 2, "Later", refusal, (text, _) => text);
        await app.StopAsync();
        throw refusal;
    }

    private Task<Ended> RunAsync(params string[] settings) => ChildProcess.RunAsync(new(
    [
        Path.Combine(AppContext.BaseDirectory, "RaftAkka.Cluster.Tests"), "web", "--environment=Development",
        "--urls=http://127.0.0.1:0", "--RaftCluster:DataDirectory=data", .. settings,
    ])
    {
        Folder = _folder.Path,
    });
}
