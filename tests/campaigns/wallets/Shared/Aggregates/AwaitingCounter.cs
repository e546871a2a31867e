using System.Net;
using System.Net.Sockets;
using RaftAkka.Cluster.Aggregates;

namespace Wallets;

/// <summary>A counter whose additions may call a service, and then send a command to another class.</summary>
internal sealed class AwaitingCounter : Aggregate<CounterState>
{
    public const string Name = "awaiting";

    public AwaitingCounter(IAggregateClient<Tickets> tickets, IConfiguration settings)
        : base(CounterState.Zero)
    {
        HandleAsync<AddMark, CounterState>(async (_, add, context) =>
        {
            Runs.Report(Name, context.Id, add.Mark);
            var token = context.CancellationToken;
            if (settings["SlowService"] is { } address) await CallAsync(IPEndPoint.Parse(address), token);
            await tickets.ExecuteAsync($"of-{context.Id}", new TakeTicket(), context.IdempotencyKey, token);
            return Store(new OneAdded(add.Mark))
                .Send<AwaitingCounter>($"{context.Id}-mirror", new MirrorMark(add.Mark))
                .ThenAnswer(after => after);
        });
        HandleMessage<MirrorMark>((_, mirror, context) =>
        {
            Runs.Report(Name, context.Id, mirror.Mark);
            return Store(new OneAdded(mirror.Mark));
        });
        HandleQuery<GetMarks, CounterState>((state, _) => state);
        Handle<GetProcess, int>((_, _) => Answer(Environment.ProcessId));
    }

    protected override CounterState Apply(CounterState state, object stored) => state.After((OneAdded)stored);

    // The campaign runs that service, and so decides how long a call takes.
    private static async Task CallAsync(IPEndPoint service, CancellationToken token)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(service, token);
        await client.GetStream().CopyToAsync(Stream.Null, token);
    }
}
