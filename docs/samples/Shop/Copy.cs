using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Projections;
using RaftAkka.Views;
using Samples;

namespace Shop;

/// <summary>One copy of the shop. It answers each line of its input, as a web server would.</summary>
internal sealed class Copy(ActorSystem system, IServiceProvider services)
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(2);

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
            AskAsync(new Place(id, int.Parse(amount), TimeSpan.FromSeconds(int.Parse(seconds)))),
        ["pay", var id] => AskAsync(new Pay(id)),
        ["status", var id] => AskAsync(new GetState(id)),
        ["list", var status, var page] => ListAsync(status, int.Parse(page)),
        ["revenue"] => RevenueAsync(),
        _ => throw new ArgumentException($"unknown request: {string.Join(' ', request)}"),
    };

    // A message to a node that has died is lost, so the sender repeats it.
    private async Task<string> AskAsync(OrderCommand command)
    {
        var orders = ActorRegistry.For(system).Get<Order>();
        while (true)
        {
            try
            {
                var state = await orders.AskEntityAsync<OrderState>(command, AttemptTimeout);
                return $"{state.Status}".ToLowerInvariant();
            }
            catch (EntityException e)
                when (e.Failure is EntityFailure.Unavailable or EntityFailure.OutcomeUnknown)
            {
                Console.WriteLine($"repeating {command}");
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
