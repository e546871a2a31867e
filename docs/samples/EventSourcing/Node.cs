using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Persistence;
using Samples;

namespace Ledger;

/// <summary>
/// One process of the application, with a server of the journal. It answers each line of its input.
/// </summary>
internal sealed class Node(ActorSystem system)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    // Only one process at a time may run an account. In production, Akka.Cluster.Sharding sees to that.
    private readonly Lazy<IActorRef> _account = new(() => system.ActorOf(Props.Create<Account>("ann")));
    private Task<int>? _projection;

    public static async Task RunAsync(string server, string directory, string[] addresses)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("ledger", akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .WithRaftPersistence(journal =>
            {
                journal.Server = server;
                journal.DataDirectory = directory;
                foreach (var (at, address) in addresses.Index()) journal.Members[$"n{at + 1}"] = address;
            }));
        using var host = builder.Build();
        await host.StartAsync();

        var node = new Node(host.Services.GetRequiredService<ActorSystem>());
        while (Console.ReadLine() is { } line)
            Console.WriteLine($"{ChildProcess.Answer}{await node.AnswerAsync(line.Split(' '))}");
        await host.StopAsync();
    }

    private async Task<int> AnswerAsync(string[] request)
    {
        switch (request)
        {
            case ["deposit", var amount]:
                return await _account.Value.Ask<int>(new Deposit(int.Parse(amount)), Timeout);
            case ["balance"]:
                return await _account.Value.Ask<int>(new GetBalance(), Timeout);
            case ["project", var events]:
                // A live query: the servers push each event as soon as it is stored.
                _projection = system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
                    .EventsByTag(Account.Tag, Offset.NoOffset())
                    .Take(int.Parse(events))
                    .RunAggregate(
                        0, (sum, next) => sum + ((Deposited)next.Event).Amount, system.Materializer());
                return 0;
            case ["projected"] when _projection is not null:
                return await _projection.WaitAsync(Timeout);
            default:
                throw new ArgumentException($"unknown request: {string.Join(' ', request)}");
        }
    }
}
