using Akka;
using Akka.Actor.Setup;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Persistence;
using static System.FormattableString;

namespace RaftAkka.Compatibility;

/// <summary>Reads what a <see cref="Shop"/> has stored, and changes nothing.</summary>
internal sealed class ShopView(JournalApplication application)
{
    public const string Failures = "failures of projections";

    private readonly ClientView _view = [];

    private RaftReadJournal Queries =>
        application.System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    public static Task<ClientView> ReadAsync(LoopbackCluster cluster) => ReadAsync(cluster, setup: null);

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster, ActorSystemSetup? setup)
    {
        await using var application = new JournalApplication(cluster, setup);
        var shop = new ShopView(application);
        await shop.AddEventsAsync();
        await shop.AddRecoveriesAsync();
        await shop.AddRemindersAsync();
        await shop.AddProjectionsAsync();
        return shop._view;
    }

    /// <summary>Reads only with queries, so that no actor recovers.</summary>
    public static async Task<ClientView> ReadEventsAsync(LoopbackCluster cluster)
    {
        await using var application = new JournalApplication(cluster);
        var shop = new ShopView(application);
        await shop.AddEventsAsync();
        return shop._view;
    }

    private async Task AddEventsAsync()
    {
        _view["ids"] = [.. (await ListAsync(Queries.CurrentPersistenceIds())).Order(StringComparer.Ordinal)];
        _view["all events"] = await LinesAsync(Queries.CurrentAllEvents());
        foreach (var tag in new[] { Shop.Order, Shop.Invoice })
            _view[$"tag {tag}"] = await LinesAsync(Queries.CurrentEventsByTag(tag));
        foreach (var id in _view["ids"])
            _view[$"events of {id}"] =
                await LinesAsync(Queries.CurrentEventsByPersistenceId(id, 0, long.MaxValue));
    }

    private async Task AddRecoveriesAsync()
    {
        foreach (var id in _view["ids"].Append("erased"))
            _view[$"recovery of {id}"] = await application.AskAsync<List<string>>(id, new Account.Show());
    }

    private async Task AddRemindersAsync()
    {
        foreach (var recipient in new[] { Shop.Mailer, Shop.Booking })
        {
            _view[$"reminders of {recipient.Name}"] = await application.Reminders.ListAsync(recipient)
                .Select(one => Invariant($"{one.Key} = {Account.Text(one.Message)}, id {one.Id}, ")
                    + Invariant($"due {one.Due:O}, interval {one.Interval}, {one.Attempts} attempts"))
                .ToListAsync();
        }
    }

    private async Task AddProjectionsAsync()
    {
        var projections = application.Projections;
        var all = await projections.ListAsync();
        _view["projections"] =
        [
            .. all.Select(one => $"{one.Name} of {one.Tag ?? "all"}: {one.Workers} workers, offset "
                + $"{one.Offset}, paused {one.IsPaused}, {one.Skipped} skipped"),
        ];
        _view[Failures] = [.. all.SelectMany(one => one.Failures.Select(text => $"{one.Name}: {text}"))];
        foreach (var name in all.Select(one => one.Name))
        {
            var totals = await projections.GetTotalsAsync(name);
            _view[$"totals of {name}"] =
                [.. totals.Select(one => Invariant($"{one.Key}: {one.Value}")).Order(StringComparer.Ordinal)];
            _view[$"skipped by {name}"] = await projections.GetSkippedAsync(name)
                .Select(one => $"{one.Offset} at {one.Time:O}: {one.PersistenceId} {one.SequenceNr}: "
                    + one.Error)
                .ToListAsync();
        }
    }

    private Task<List<string>> LinesAsync(Source<EventEnvelope, NotUsed> events) =>
        ListAsync(events.Select(one =>
            $"{((Sequence)one.Offset).Value} at {one.Timestamp}: {one.PersistenceId} {one.SequenceNr} "
            + $"= {Account.Text(one.Event)} [{string.Join(", ", one.Tags.Order(StringComparer.Ordinal))}]"));

    private async Task<List<string>> ListAsync(Source<string, NotUsed> lines) =>
        [.. await lines.RunWith(Sink.Seq<string>(), application.System.Materializer())];
}
