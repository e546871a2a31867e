using System.Linq.Expressions;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Compatibility;
using RaftAkka.Persistence.Storage;
using RaftAkka.Typed;

namespace Upgrade;

/// <summary>
/// All that entities of 0.8.0 can leave to aggregates. Their messages get lost, and so stay pending.
/// </summary>
internal sealed class Wallets(JournalApplication application)
{
    private static readonly DateTimeOffset Future = new(2070, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string LongId = "wallet-" + new string('x', 300);

    private static readonly ActorSystemSetup TypedValues = new TypedValueOptions(typeof(Wallet).Assembly)
    {
        Includes = type => type.Namespace == typeof(Wallet).Namespace && !type.IsNested,
    }.ToSetup();

    public static IReadOnlyList<Scenario> Scenarios { get; } =
        [ScenarioOf("journal-entities-typed", TypedValues), ScenarioOf("journal-entities-json", setup: null)];

    private static Scenario ScenarioOf(string name, ActorSystemSetup? setup) =>
        new(name, cluster => PlayAsync(cluster, setup))
        {
            Machine = () => new JournalMachine(),
            Read = cluster => ReadAsync(cluster, setup),
            Export = JournalApplication.ExportAsync,
        };

    private static async Task PlayAsync(LoopbackCluster cluster, ActorSystemSetup? setup)
    {
        cluster.Start("n1");
        await using var application = new JournalApplication(cluster, setup);
        application.Reminders.RegisterEntities(Wallet.Region, application.System.DeadLetters);
        application.Reminders.RegisterEntities("auditors", application.System.DeadLetters);
        var wallets = new Wallets(application);
        await wallets.WriteTheManualsAsync(cluster);
        await wallets.WriteHistoriesAsync();
        await wallets.WriteRemindersAsync();
        await wallets.WriteIdsAsync();
        await wallets.WriteAsPlainActorAsync("wallet-opening", snapshot: 1001);
        await wallets.WriteAsPlainActorAsync("wallet-plain", snapshot: 1);
    }

    // What a plain persistent actor recovers, and what the entities answer.
    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster, ActorSystemSetup? setup)
    {
        await using var application = new JournalApplication(cluster, setup);
        var (wallets, view) = (new Wallets(application), new ClientView());
        string[] balances = ["ann", "ben", "trimmed", "rejected", "ahead", "plain"];
        foreach (var id in balances)
            view[$"balance of {id}"] = [$"{await wallets.AskAsync(() => new Wallet(id), new GetBalance())}"];
        string[] others = ["wallet-opening", "order-7", "order-line-7", "till", LongId];
        foreach (var id in balances.Select(id => $"wallet-{id}").Concat(others))
            view[$"recovery of {id}"] = await application.AskAsync<List<string>>(id, new Account.Show());
        return view;
    }

    // The transfers are the events 99 to 101, so a wrong order of their keys would show.
    private async Task WriteTheManualsAsync(LoopbackCluster cluster)
    {
        var ann = application.System.ActorOf(Props.Create(() => new Wallet("ann")));
        await DepositAsync(1, 98);
        await AskAsync(ann, new Transfer("ben", 1));
        await AskAsync(ann, new Transfer("ben", 2));
        await Scenario.SnapshotAsync(cluster);
        await AskAsync(ann, new Transfer("ben", 3));
        await DepositAsync(102, 131);
        await ann.GracefulStop(JournalApplication.WaitMax);
        await AskAsync(() => new Wallet("cleo"), new PromiseBonus(50, Future));

        async Task DepositAsync(int first, int last)
        {
            for (var number = first; number <= last; number++)
                await ann.AskEntityAsync<int>(
                    new Deposit(10), new EntityCommandId($"deposit-{number}"), JournalApplication.WaitMax);
        }
    }

    private async Task WriteHistoriesAsync()
    {
        await WriteAsync(
            "wallet-trimmed", new Write([.. Enumerable.Repeat(new Booked(2), 60)]), new Save(), new Trim(),
            Book(7));
        await WriteAsync("wallet-rejected", new WriteTooMuch(), Book(5));
        await WriteAsync("wallet-ahead", Book(5), new WriteTooMuch(), new Save());
        await AskAsync(() => new Cart("cart-whole"), Add("tea"), Add("milk"), new Save(), Add("rice"));
        await AskAsync(
            () => new Cart("cart-trimmed"), Add("tea"), Add("milk"), new Save(), new Trim(), Add("rice"));

        static Write Add(string name) => new([name]);
    }

    private async Task WriteRemindersAsync()
    {
        await WriteAsync("wallet-dora", Book(0, ReminderChange.Schedule(
            WalletOf("dora"), "interest", new Credit(4), Future, interval: TimeSpan.FromDays(30))));
        await WriteAsync("wallet-emil", Book(0, ReminderChange.Schedule(
            WalletOf("emil"), "statement", new Statement(2070), Future)));
        await WriteAsync(
            "wallet-bank", new Mail(WalletOf("finn"), new Statement(2026)),
            new Mail(WalletOf("finn"), new Credit(9)),
            new Mail(Recipient.Entity("auditors", "gus"), new Statement(2026)));

        static Recipient WalletOf(string id) => Recipient.Entity(Wallet.Region, id);
    }

    private async Task WriteIdsAsync()
    {
        await WriteAsync("order-7", Book(70));
        await WriteAsync("order-line-7", Book(3));
        await WriteAsync("till", Book(20), new Save(), Book(1));
        await WriteAsync(LongId, Book(30), new Save(), Book(2));
    }

    private async Task WriteAsPlainActorAsync(string id, int snapshot)
    {
        await application.WriteAsync(id, [new Booked(1)]);
        await application.AskAsync<SaveSnapshotSuccess>(id, new Account.Save(new Balance(snapshot)));
    }

    private static Write Book(int amount, params ReminderChange[] reminders) =>
        new([new Booked(amount)], reminders);

    private Task<object> WriteAsync(string id, params object[] commands) =>
        AskAsync(() => new Purse(id), commands);

    /// <summary>Starts an entity, and stops it after its answer to the last command.</summary>
    private async Task<object> AskAsync<TEntity>(
        Expression<Func<TEntity>> create, params object[] commands)
        where TEntity : ActorBase
    {
        var entity = application.System.ActorOf(Props.Create(create));
        object answer = "";
        foreach (var command in commands) answer = await AskAsync(entity, command);
        await entity.GracefulStop(JournalApplication.WaitMax);
        return answer;
    }

    private static async Task<object> AskAsync(IActorRef entity, object command)
    {
        try
        {
            return await entity.Ask<object>(command, JournalApplication.WaitMax);
        }
        catch (EntityException e) when (command is WriteTooMuch && e.Failure == EntityFailure.Rejected)
        {
            return e;
        }
    }

    private sealed record Write(object[] Events, params ReminderChange[] Reminders);

    private sealed record WriteTooMuch;

    private sealed record Mail(Recipient To, object Message);

    private sealed record Save;

    private sealed record Trim;

    /// <summary>An entity with any persistence id, which stores what it is told.</summary>
    private abstract class Obedient<TState> : PersistentEntity<TState>
        where TState : notnull
    {
        private IActorRef _asker = ActorRefs.Nobody;

        protected Obedient(string id, TState initial)
            : base(id, initial)
        {
            Command<Write>(write => StoreAll(write.Events, write.Reminders, () => Answer("stored")));
            Command<WriteTooMuch>(_ => Store(new byte[3_000_000]));
            Command<Mail>(mail => Store(new Booked(0), Send(mail.To, mail.Message)));
            Command<Save>(_ =>
            {
                _asker = Sender;
                SaveSnapshot(State);
            });
            Command<Trim>(_ =>
            {
                _asker = Sender;
                DeleteMessages(LastSequenceNr);
            });

            // Deleting the earlier snapshots is the last write of a save.
            Command<DeleteSnapshotsSuccess>(_ => _asker.Tell("saved"));
            Command<DeleteMessagesSuccess>(_ => _asker.Tell("trimmed"));
        }
    }

    private sealed class Purse(string id) : Obedient<Balance>(id, new Balance(0))
    {
        protected override Balance Apply(Balance state, object stored) =>
            stored is Booked booked ? new(state.Value + booked.Amount) : state;
    }

    private sealed class Cart(string id) : Obedient<Items>(id, new Items())
    {
        protected override Items Apply(Items state, object stored)
        {
            state.Names.Add((string)stored);
            return state;
        }
    }
}
