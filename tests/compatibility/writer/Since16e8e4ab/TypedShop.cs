using Akka.Actor.Setup;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Storage;
using RaftAkka.Typed;

namespace RaftAkka.Compatibility;

/// <summary>Events, a snapshot and reminders as typed values, in plain JSON and by their fields.</summary>
internal static class TypedShop
{
    private static readonly DateTimeOffset Future = new(2070, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private enum Wrapping { Plain, Gift }

    public static Scenario Scenario { get; } = new("journal-typed", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = cluster => ShopView.ReadAsync(cluster, Setup()),
    };

    private static ActorSystemSetup Setup() => new TypedValueOptions(typeof(TypedShop).Assembly)
    {
        Includes = type => type.DeclaringType == typeof(TypedShop),
    }.ToSetup();

    // The checkpoint has the first round, and the log has the second.
    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await using var application = new JournalApplication(cluster, Setup());
        application.Reminders.Register(Shop.Mailer.Name, application.System.DeadLetters);
        await WriteAsync(application, "a");
        await application.AskAsync<SaveSnapshotSuccess>("anna", new Account.Save(new Purse(7)));
        await Scenario.SnapshotAsync(cluster);
        await WriteAsync(application, "b");
    }

    private static Task<long> WriteAsync(JournalApplication application, string round)
    {
        var placed = new Placed($"{round} größe", Wrapping.Gift);
        return application.WriteAsync(
            "anna", [placed, new Purse(3), new Parcel(placed), new Parcel(5L)],
            ReminderChange.Schedule(Shop.Mailer, round, placed, Future));
    }

    private sealed record Placed(string Item, Wrapping Wrapping, int Quantity = 1);

    private sealed record Parcel(object Content);

    private sealed class Purse(int coins)
    {
        public override string ToString() => $"{coins} coins";
    }
}
