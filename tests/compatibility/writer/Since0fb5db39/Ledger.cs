using RaftAkka.Typed;
using static System.FormattableString;

namespace RaftAkka.Compatibility;

/// <summary>JSON does not bring this value back, so it is stored by its fields.</summary>
internal sealed class Posting(string account, decimal amount)
{
    private readonly decimal _amount = amount;

    public string Account { get; private set; } = account;

    public void AddTo(Balance balance) => balance.Add(_amount);
}

internal sealed class Balance
{
    private readonly Stack<decimal> _amounts = [];

    public void Add(decimal amount) => _amounts.Push(amount);

    public override string ToString() => string.Join(" after ", _amounts.Select(one => Invariant($"{one}")));
}

internal sealed class Accounts
{
    public SortedDictionary<string, Balance> Balances { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The same object as one of the balances.</summary>
    public Balance? First { get; set; }
}

internal sealed record Statement : IQuery<List<string>>;

/// <summary>A typed state machine in format 2. Fixtures hold these types, so they never change.</summary>
internal sealed class Ledger()
    : StateMachine<Accounts, Posting, int>(new Accounts()), IQueryHandler<Statement, List<string>>
{
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        var ledger = new StateMachineClient<Posting, int>(cluster.Client);
        await ledger.ExecuteAsync(new Posting("Cash", 12.50m));
        await ledger.ExecuteAsync(new Posting("café", -3));
        await ledger.ExecuteAsync(new Posting("CASH", 0.001m));
        await Scenario.SnapshotAsync(cluster);
        await ledger.ExecuteAsync(new Posting("cash", 7.0m));
        await ledger.ExecuteAsync(new Posting("bank", 100));
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster) => new()
    {
        ["accounts"] = await new StateMachineClient<Posting, int>(cluster.Client).QueryAsync(new Statement()),
    };

    public override int Apply(Posting command, CommandContext context)
    {
        State.Balances.TryAdd(command.Account, new Balance());
        command.AddTo(State.Balances[command.Account]);
        State.First ??= State.Balances[command.Account];
        return State.Balances.Count;
    }

    public List<string> Query(Statement query) =>
        [.. State.Balances.Select(one => $"{one.Key}: {one.Value}"), $"first: {State.First}"];
}
