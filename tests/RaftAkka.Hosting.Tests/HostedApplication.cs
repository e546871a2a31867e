using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Up;

namespace RaftAkka.Hosting.Tests;

/// <summary>A directory and addresses for hosts in this process, and what the tests build them from.</summary>
public abstract class HostedApplication : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-hosting-").FullName;

    protected string Address { get; } = FreeAddress();

    public void Dispose()
    {
        Directory.Delete(_directory, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected string PathOf(string name) => Path.Combine(_directory, name);

    /// <summary>The only server of a key-value store.</summary>
    protected void Server(RaftOptions options)
    {
        options.Cluster = "hosted";
        options.Server = "n1";
        options.Members["n1"] = Address;
        options.DataDirectory = PathOf("n1");
        options.StateMachine = () => new KeyValueMachine();
    }

    protected static IHost Host(Action<IServiceCollection> configure, params (string Key, string? Value)[] configuration)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection(
            configuration.Select(value => KeyValuePair.Create(value.Key, value.Value)));
        configure(builder.Services.AddPatience());
        return builder.Build();
    }

    protected static string FreeAddress() => $"127.0.0.1:{FreePorts.Find(1)[0]}";

    protected static string Text(KeyValueEntry? entry) => Encoding.UTF8.GetString(entry!.Value.Span);
}
