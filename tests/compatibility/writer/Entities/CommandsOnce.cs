using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>Events with the ids of their commands.</summary>
internal static class CommandsOnce
{
    private static readonly string[] Ids = ["deleted", "in the checkpoint", "in the log, größer"];

    public static Scenario Scenario { get; } = new("journal-command-ids", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = ReadAsync,
        Export = JournalApplication.ExportAsync,
    };

    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await using var application = new JournalApplication(cluster);
        await WriteAsync(Ids[0]);
        await WriteAsync(Ids[1]);
        await Scenario.SnapshotAsync(cluster);
        await WriteAsync(Ids[2]);
        await application.AskAsync<DeleteMessagesSuccess>("anna", new Account.Drop(3));

        Task WriteAsync(string id) =>
            application.WriteAsync("anna", [new EventWithCommandId("first", id), "last"]);
    }

    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        await using var application = new JournalApplication(cluster);
        var account = application.Start("anna");
        var recovered = await account.Ask<List<string>>(new Account.Show(), JournalApplication.WaitMax);
        var confirmation = await Confirmations.ConfirmAsync(ActorHistory.OfActor(account)!, Ids, default);
        return new ClientView
        {
            ["recovery"] = [.. recovered],
            ["command ids"] = [.. Ids.Where(confirmation.StoredIds.Contains)],
        };
    }
}
