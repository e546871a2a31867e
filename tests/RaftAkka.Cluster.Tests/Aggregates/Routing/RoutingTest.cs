using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Tests.Aggregates.Banking;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>Three instances in virtual time. The last one is the home of all shards.</summary>
public abstract class RoutingTest : BankTest
{
    protected RoutingTest() => Logbook.Services[Service] = line =>
    {
        ServiceCalls.Add((line, new TaskCompletionSource()));
        return ServiceCalls[^1].End.Task;
    };

    private protected Guid Service { get; } = Guid.NewGuid();

    private protected List<(string Line, TaskCompletionSource End)> ServiceCalls { get; } = [];

    private protected VirtualSharding Sharding { get; private set; } = null!;

    private protected VirtualNode Caller => Sharding.Nodes[0];

    private protected VirtualNode Other => Sharding.Nodes[1];

    private protected VirtualNode Victim => Sharding.Nodes[2];

    private protected int StoodIn => Sharding.Nodes.Sum(node => node.StoodIn);

    private protected void Start<TAggregate>(string hocon = "")
    {
        Sharding = new VirtualSharding(Clock, typeof(TAggregate), ReminderSettings.Read(hocon));
        Do(() =>
        {
            for (var number = 0; number < 3; number++) Sharding.Add(this, new Random(number));
            Array.Fill(Sharding.Homes, Victim);
        });
        Pass(seconds: 0.1);
    }

    private protected void Silence(bool isKilled)
    {
        if (isKilled) Sharding.Kill(Victim);
        else Victim.Clock.Pause();
    }

    private protected void Do(Action action)
    {
        Clock.CreateTimer(_ => action(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        Pass(seconds: 0);
    }

    private protected Task Send(ICommand command, double seconds, string id = "a")
    {
        Task call = null!;
        Do(() => call = Caller.ExecuteAsync(id, command));
        Pass(seconds);
        return call;
    }

    private protected string Read() => string.Concat(End(() => Caller.ReadAsync("a")));

    private protected List<StoredReminder> Pending() =>
        End(() => Journal.Client.QueryAsync(new ListReminders(default, CountMax: 9), default));

    private protected string IdBeside(string id) =>
        IdWhere(shard => shard == Caller.Router.ShardOf(id));

    private protected string IdInOtherShard(string id) =>
        IdWhere(shard => shard != Caller.Router.ShardOf(id));

    private string IdWhere(Func<int, bool> fits) =>
        Enumerable.Range(0, 100).Select(n => $"id-{n}").First(id => fits(Caller.Router.ShardOf(id)));
}
