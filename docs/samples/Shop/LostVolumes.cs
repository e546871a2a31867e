using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;
using RaftAkka.Hosting;
using Samples;

namespace Shop;

/// <summary>The shop loses all three volumes under load, and comes back from its backups.</summary>
internal sealed class LostVolumes(string target)
{
    private static readonly TimeSpan Load = TimeSpan.FromSeconds(28);
    private static readonly TimeSpan LossMax = TimeSpan.FromSeconds(10);

    private readonly string[] _addresses = ChildProcess.FindAddresses(3);
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    // Each order has the amount 1. One without a time was not acknowledged.
    private readonly ConcurrentDictionary<string, TimeSpan?> _paid = new();

    /// <summary>The setup of <see cref="ShopSetup"/>, with backups.</summary>
    public static void Add(
        IServiceCollection services, string dataDirectory, string servers, string address, string target)
    {
        services.AddAkka("shop", akka => akka
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.Address) = (dataDirectory, address);
                options.Servers.Add(servers);
                options.BackupTarget = target;
                options.BackupRestore = "latest";
            })
            .WithTypedValues(typeof(Order).Assembly)
            .WithProjection<Sales>("sales"));
        services.AddAggregate<Order>(Order.Name);
    }

    public async Task<int> RunAsync()
    {
        try
        {
            var lostAt = TimeSpan.Zero;
            await OnNewVolumesAsync(async copies => lostAt = await SellAndDieAsync(copies));
            Console.WriteLine($"all instances and their volumes are lost after {_paid.Count} orders");
            await OnNewVolumesAsync(copies => AuditAsync(copies, lostAt));
            return 0;
        }
        catch (Exception e) when (e is InvalidOperationException or OperationCanceledException)
        {
            Console.Error.WriteLine($"failed: {e.Message}");
            return 1;
        }
    }

    private static void Require(bool holds, string promise)
    {
        if (!holds) throw new InvalidOperationException($"expected that {promise}");
        Console.WriteLine($"  {promise}");
    }

    private async Task OnNewVolumesAsync(Func<ChildProcess[], Task> use)
    {
        var data = Directory.CreateTempSubdirectory("shop-");
        ChildProcess[] copies =
        [
            .. _addresses.Select((address, number) => new ChildProcess(
                "copy", Path.Combine(data.FullName, $"{number}"), string.Join(',', _addresses), address,
                target)),
        ];
        try
        {
            await Task.WhenAll(copies.Select(copy => copy.AskAsync("status none")));
            await use(copies);
        }
        finally
        {
            Array.ForEach(copies, copy => copy.Dispose());
            data.Delete(recursive: true);
        }
    }

    private async Task<TimeSpan> SellAndDieAsync(ChildProcess[] copies)
    {
        Require(await copies[0].AskAsync("status unpaid") == "unknown", "the shop begins empty");
        await copies[0].AskAsync($"place unpaid 1 {Load.TotalSeconds + 5}");
        var customers = Task.WhenAll(copies.Select(SellAsync));
        await Task.Delay(Load);

        var lostAt = _clock.Elapsed;
        Array.ForEach(copies, copy => copy.Kill());
        await customers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return lostAt;
    }

    private async Task SellAsync(ChildProcess copy, int customer)
    {
        for (var number = 0; ; number++)
        {
            var order = $"{customer}-{number}";
            _paid[order] = null;
            await copy.AskAsync($"place {order} 1 600");
            if (await copy.AskAsync($"pay {order}") == "paid") _paid[order] = _clock.Elapsed;
        }
    }

    private async Task AuditAsync(ChildProcess[] copies, TimeSpan lostAt)
    {
        Console.WriteLine($"three empty instances serve after {(_clock.Elapsed - lostAt).TotalSeconds:F0} s");
        var (restored, loss) = (0, TimeSpan.Zero);
        foreach (var (number, (order, paidAt)) in _paid.Index())
        {
            if (await copies[number % copies.Length].AskAsync($"status {order}") == "paid") restored++;
            else if (paidAt is { } at && lostAt - at > loss) loss = lostAt - at;
        }

        Require(loss <= LossMax, $"the loss of {loss.TotalSeconds:F1} s is at most {LossMax.TotalSeconds} s");
        var revenue = await copies[1].AskAsync("revenue");
        Require(revenue == $"{restored}", $"the revenue is that of {restored} orders");

        using var limit = new CancellationTokenSource(ChildProcess.Timeout);
        while (await copies[2].AskAsync("status unpaid") == "open") await Task.Delay(200, limit.Token);
        Require(await copies[2].AskAsync("status unpaid") == "expired", "an earlier reminder fires");

        await copies[0].AskAsync("place new 1 600");
        await copies[1].AskAsync("pay new");
        Require(await copies[2].AskAsync("revenue") == $"{restored + 1}", "the projection continues");
    }
}
