using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Views;
using Samples;

namespace Shop;

/// <summary>One copy of the shop. It answers each line of its input, as a web server would.</summary>
internal sealed class Copy(ActorSystem system, IServiceProvider services)
{
    private readonly IAggregateClient<Order> _orders = services.GetRequiredService<IAggregateClient<Order>>();

    public static async Task<int> RunAsync(Action<IServiceCollection> setUp)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        setUp(builder.Services);
        using var host = builder.Build();
        await host.StartAsync();

        var copy = new Copy(host.Services.GetRequiredService<ActorSystem>(), host.Services);
        await Task.WhenAny(Task.Run(copy.ServeAsync), host.WaitForShutdownAsync()).Unwrap();
        await host.StopAsync();
        return Environment.ExitCode;
    }

    private async Task ServeAsync()
    {
        while (Console.ReadLine() is { } line)
            Console.WriteLine($"{ChildProcess.Answer}{await AnswerAsync(line.Split(' '))}");
    }

    private Task<string> AnswerAsync(string[] request) => request switch
    {
        ["place", var id, var amount, var seconds] =>
            ExecuteAsync(id, new Place(int.Parse(amount), TimeSpan.FromSeconds(int.Parse(seconds)))),
        ["pay", var id] => ExecuteAsync(id, new Pay()),
        ["status", var id] => StatusAfterAsync(() => _orders.QueryAsync(id, new GetState())),
        ["list", var status, var page] => ListAsync(status, int.Parse(page)),
        ["revenue"] => RevenueAsync(),
        _ => throw new ArgumentException($"unknown request: {string.Join(' ', request)}"),
    };

    private Task<string> ExecuteAsync(string id, ICommand<OrderState> command) =>
        StatusAfterAsync(() => _orders.ExecuteAsync(id, command));

    // The client retries for 30 seconds by itself. An order's commands are safe to repeat after that, too.
    private static async Task<string> StatusAfterAsync(Func<Task<OrderState>> call)
    {
        while (true)
        {
            try
            {
                return $"{(await call()).Status}".ToLowerInvariant();
            }
            catch (AggregateCallException e) when (e.IsTransient)
            {
                Console.WriteLine($"retrying: {e.Message}");
            }
        }
    }

    // A query waits for all orders so far. After the kills, an election may take longer than its timeout.
    private async Task<string> ListAsync(string status, int page)
    {
        await RaftViews.Get(system).WaitForEndAsync("orders", ChildProcess.Timeout);
        await using var scope = services.CreateAsyncScope();
        var list = scope.ServiceProvider.GetRequiredService<OrderList>();
        var orders = await list.NewestAsync(status, page, size: 2);
        return string.Join(' ', orders.Select(order => $"{order.Id}:{order.Amount}"));
    }

    private async Task<string> RevenueAsync()
    {
        var projections = RaftProjections.Get(system);
        await projections.WaitForEndAsync("sales", ChildProcess.Timeout);
        return $"{await projections.GetTotalAsync("sales", "revenue")}";
    }
}
