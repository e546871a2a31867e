using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class JournalClusterTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(3);

    [Fact]
    public async Task A_server_and_a_client_take_the_list_of_servers()
    {
        var servers = $"servers = \"{Address(1)}\"";
        await using var server = Start($"{At(_folder["n1"])}{servers}, auto-initialize = off");
        await using var client = Start(servers);

        Assert.True(await new RaftAdminClient(server.Client).InitAsync());
        await client.WriteAsync("id", 7);

        Assert.Equal([7], await server.RecoverAsync("id"));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Two_of_three_servers_change_reminders_after_all_have_stopped()
    {
        var schedule = ReminderStateTests.Change(ReminderStateTests.Due("a", "k", DateTimeOffset.UnixEpoch));
        var three = Patience.Elections + Members(3);
        await using (DiaryApplication n1 = Server(1, three), n2 = Server(2, three), n3 = Server(3, three))
            await n1.Client.ExecuteAsync(schedule.Encode());

        await using DiaryApplication again = Server(1, three), other = Server(2, three);

        var reply = ReplyCodec.Decode(schedule, await again.Client.ExecuteAsync(schedule.Encode()));
        Assert.Equal(new RemindersChanged(Found: 1), reply);
    }

    [Fact]
    public async Task An_embedded_server_grows_to_three_which_lose_it_without_stopping_an_actor_or_a_query()
    {
        await using (var embedded = Start(At(_folder["n1"])))
            await embedded.WriteAsync("old", Tag(0), Tag(1));
        await using var n1 = Server(1, Members(3));
        await using var n2 = Server(2, $"{Members(3)}, join = on");
        await using var n3 = Server(3, $"{Members(3)}, join = on");
        await using var client = Start($"{Members(3)}, client-host = localhost");
        var admin = new RaftAdminClient(n1.Client);
        await Within.Eventually(
            "n1 has its address", () => admin.MembersAsync(Patience.Limit),
            members => members.IsSettled && members.Members[0].Address == Address(1));
        foreach (var number in new[] { 2, 3 })
        {
            await admin.AddAsync(new ServerId($"n{number}"), Address(number), timeout: Patience.Limit);
            await admin.CaughtUpAsync(new ServerId($"n{number}")).WaitAsync(Patience.Limit);
        }

        var live = client.AllAsync(client.Queries.EventsByTag("t").TakeWhile(found => found.Event is int));
        using var stop = new CancellationTokenSource();
        var writers = Enumerable.Range(0, 20)
            .Select(at => WriteUntilAsync(at % 2 == 0 ? client : n2, $"id{at}", stop.Token)).ToArray();
        await client.AllAsync(client.Queries.AllEvents().Take(200));
        await n1.DisposeAsync();
        await client.AllAsync(client.Queries.AllEvents(Offset.FromEnd(1)).Take(200));
        await stop.CancelAsync();
        int[] counts = [.. await Task.WhenAll(writers), 2];
        await n3.WriteAsync("end", new Tagged("end", ["t"]));

        var seen = await live;
        Assert.Equal(
            Enumerable.Range(1, counts.Sum()), seen.Select(found => (int)((Sequence)found.Offset).Value));
        foreach (var (id, count) in Enumerable.Range(0, 20).Select(at => $"id{at}").Append("old").Zip(counts))
        {
            Assert.Equal(Enumerable.Range(0, count), (await n3.RecoverAsync(id)).Cast<int>());
            Assert.Equal(
                Enumerable.Range(0, count),
                seen.Where(found => found.PersistenceId == id).Select(found => (int)found.Event));
        }

        await using var alone = Start(At(_folder["n1"]));
        Assert.Contains(
            "belongs to a cluster of the servers n1, n2, n3",
            (await EmbeddedJournalTests.RecoveryFailureAsync(alone)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Roles_limit_clients_to_reading_and_to_their_ids()
    {
        var certificates = new CertificateDirectory(_folder["tls"], TimeProvider.System);
        certificates.CreateAuthority("journal", TimeSpan.FromDays(90));
        foreach (var name in new[] { "server", "orders", "reader" })
            certificates.Issue(name, name == "server" ? ["127.0.0.1"] : [], TimeSpan.FromDays(90));
        await using var server = Server(1, $$"""
            {{Members(1)}}
            {{Tls("server")}}
            tls.access = [
              { names = ["CN=server"], roles = [peer, read, write] }
              { names = ["CN=orders"], roles = [read, write], keys = ["order-"] }
              { names = ["CN=reader"], roles = [read] }
            ]
            """);
        await using var orders = Start($"{Members(1)}, {Tls("orders")}");
        await using var reader = Start($"{Members(1)}, {Tls("reader")}");

        await orders.WriteAsync("order-1", Tag(1), new Diary.Save(new byte[600_000]), Tag(2));

        Assert.Equal(2, (await orders.RecoverAsync("order-1")).Length);
        Assert.IsType<NotPermittedException>(await EmbeddedJournalTests.RecoveryFailureAsync(orders));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => orders.AllAsync(orders.Queries.EventsByTag("order-")));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => orders.AllAsync(orders.Queries.CurrentPersistenceIds()));
        Assert.Equal(2, (await reader.AllAsync(reader.Queries.CurrentEventsByTag("t"))).Length);
        Assert.IsType<NotPermittedException>(await reader.WriteAsync("order-1", Tag(3)));
        Assert.EndsWith("servers writes.", await HealthAsync(orders), StringComparison.Ordinal);
        Assert.EndsWith("may not test a write.", await HealthAsync(reader), StringComparison.Ordinal);

        static async Task<string?> HealthAsync(DiaryApplication application) => (await Akka.Persistence
            .Persistence.Instance.Apply(application.System).CheckJournalHealthAsync("")).Description;

        string Tls(string name) =>
            $"tls {{ enabled = on, directory = {HoconPath.Quoted(certificates.Path)}, authorities = "
            + $"[ca.pem], certificate = {name}.pem, key = {name}.key }}";
    }

    public void Dispose() => _folder.Dispose();

    private static Tagged Tag(int number) => new(number, ["t"]);

    private static async Task<int> WriteUntilAsync(
        DiaryApplication application, string id, CancellationToken stop)
    {
        var (diary, count) = (application.Open(id), 0);
        while (!stop.IsCancellationRequested) Assert.Equal(count + 1L, await SendAsync(diary, Tag(count++)));
        return count;
    }

    private string Address(int number) => $"127.0.0.1:{_ports[number - 1]}";

    private string Members(int count) => "members = ["
        + string.Join(
            ", ", Enumerable.Range(1, count).Select(at => $"{{ id = n{at}, address = \"{Address(at)}\" }}"))
        + "]";

    private DiaryApplication Server(int number, string settings)
    {
        var application = Start($"{At(_folder[$"n{number}"])}id = n{number}\n{settings}");
        RaftPersistence.Get(application.System);
        return application;
    }
}
