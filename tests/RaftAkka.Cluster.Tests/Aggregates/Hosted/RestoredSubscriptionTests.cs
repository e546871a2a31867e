using Microsoft.Extensions.DependencyInjection;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using Wallets;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>The manual's subscription, through a real backup and its restore.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RestoredSubscriptionTests : IPayments, IDisposable
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(31);

    private readonly TempFolder _folder = new();
    private readonly List<string> _keys = [];
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_command_that_is_repeated_after_a_restore_charges_with_the_same_key()
    {
        await RunTwiceAsync(
            beforeBackup: application => SubscribeAsync(application, "bob"),
            afterBackup: application => SubscribeAsync(application, "ann"));

        AssertLastKeyIsRepeated();
    }

    [Fact]
    public async Task A_renewal_that_a_restore_brings_back_charges_with_the_same_key()
    {
        await RunTwiceAsync(
            beforeBackup: application => SubscribeAsync(application, "ann"),
            afterBackup: application => application.Kit.RunRemindersAsync(Month));

        AssertLastKeyIsRepeated();
    }

    Task<bool> IPayments.TryChargeAsync(string customer, string idempotencyKey, CancellationToken token)
    {
        lock (_keys) _keys.Add(idempotencyKey);
        return Task.FromResult(true);
    }

    private static async Task SubscribeAsync(AggregateApplication application, string id)
    {
        await application.ClientOf<Subscription>().ExecuteAsync(id, new Subscribe(), "signup-17");
        await application.Kit.RunRemindersAsync();
    }

    private void AssertLastKeyIsRepeated() =>
        Assert.Equal([0, 1, 1], _keys.Select(key => _keys.IndexOf(key)));

    // What follows the backup runs on the original, and again on the restored journal.
    private async Task RunTwiceAsync(
        Func<AggregateApplication, Task> beforeBackup, Func<AggregateApplication, Task> afterBackup)
    {
        var file = _folder["friday.backup"];
        await using (var original = await StartAsync("original"))
        {
            await beforeBackup(original);
            await JournalTool.Patient("--seed", _server).LinesAsync("backup", file);
            await afterBackup(original);
        }

        await new JournalTool().LinesAsync(
            "restore", file, "--data", _folder["restored"], "--id", _server.Replace(':', '-'));
        await using var restored = await StartAsync("restored");
        await afterBackup(restored);
    }

    private Task<AggregateApplication> StartAsync(string directory) => AggregateApplication.StartAsync(
        cluster =>
        {
            cluster.Servers.Add(_server);
            (cluster.DataDirectory, cluster.Address) = (_folder[directory], _server);
        },
        services => services.AddSingleton<IPayments>(this).AddAggregate<Subscription>("subscription"));
}
