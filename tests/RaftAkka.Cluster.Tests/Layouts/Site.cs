using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool;

namespace RaftAkka.Cluster.Tests.Layouts;

/// <summary>A folder, and the applications that a user starts in it. They are all called shop.</summary>
internal sealed class Site : IDisposable
{
    public const string Account = "account";

    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
        """;

    private readonly TempFolder _folder = new();
    private readonly List<IHost> _hosts = [];

    /// <summary>No text, whose serializer would be that of Akka.Remote, which only a cluster has.</summary>
    public static object Deposit { get; } = new Deposited(100);

    /// <summary>The program raftakka, for its verbs on files.</summary>
    public static JournalTool Raftakka { get; } =
        new() { Program = (console, _) => new CommandLine(console, new(null!, null!, null!, null!)) };

    public string this[string path] => Path.GetFullPath(_folder[path]);

    /// <summary>An application with plain HOCON, whose journal starts with the first use.</summary>
    public static DiaryApplication Plain(string directory, string more = "") =>
        DiaryApplication.Start(DiaryApplication.At(directory) + more);

    public static async Task BackUpAsync(DiaryApplication application, string file)
    {
        var status = await application.Client.StatusAsync(Patience.Limit);
        await application.Client.BackupAsync(status.Servers[0].Address, file);
    }

    /// <summary>Moves all that a directory has into a new one, which may be inside it.</summary>
    public void Move(string from, string to)
    {
        Directory.Move(this[from], this["moving"]);
        Directory.CreateDirectory(Path.GetDirectoryName(this[to])!);
        Directory.Move(this["moving"], this[to]);
    }

    public string[] Files() =>
        [.. Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public async Task<DiaryApplication> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddPatientAkka(
            "shop", akka => configure(akka.AddHocon((Config)Settings, HoconAddMode.Prepend)));
        var host = builder.Build();
        await host.StartAsync();
        lock (_hosts) _hosts.Add(host);
        return new DiaryApplication(host.Services.GetRequiredService<ActorSystem>());
    }

    /// <summary>Starts an application, stores the deposit, and stops.</summary>
    public async Task DepositAsync(Action<AkkaConfigurationBuilder> configure)
    {
        Assert.Equal(1L, await (await StartAsync(configure)).WriteAsync(Account, Deposit));
        await StopAsync();
    }

    /// <summary>Starts an application, recovers the account, and stops.</summary>
    public async Task<object[]> RecoverAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var events = await (await StartAsync(configure)).RecoverAsync(Account);
        await StopAsync();
        return events;
    }

    /// <summary>Stores the deposit in a journal elsewhere, and leaves its export and its backup.</summary>
    public async Task SaveCopiesAsync()
    {
        await using var source = Plain(this["source"]);
        await source.WriteAsync(Account, Deposit);
        await new JournalExport(source.System).ToFileAsync(this["export"]);
        await BackUpAsync(source, this["backup"]);
    }

    public Task RestoreAsync(string directory, string id = "n1") => Raftakka.LinesAsync(
        "restore", this["backup"], "--data", this[directory], "--cluster", "journal-2", "--id", id);

    public async Task StopAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _hosts.Clear();
    }

    public void Dispose() => _folder.Dispose();

    private sealed record Deposited(int Amount);
}
