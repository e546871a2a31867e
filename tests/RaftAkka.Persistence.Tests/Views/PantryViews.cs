using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>One application for many views, each of which reads the id with its own name.</summary>
public sealed class PantryViews : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private int _started;

    public PantryViews() => Application = DiaryApplication.Start(
        $$"""
        {{DiaryApplication.At(_folder["journal"])}}
        event-adapters.money = "{{typeof(MoneyTagger).AssemblyQualifiedName}}"
        event-adapter-bindings { "{{typeof(Booked).AssemblyQualifiedName}}" = money }
        """);

    internal DiaryApplication Application { get; }

    internal RaftViews Views => RaftViews.Get(Application.System);

    internal JournalTestKit Kit => JournalTestKit.Get(Application.System);

    internal List<object> Seen => Bookkeeping.Of(Application.System).Seen;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Application.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    /// <summary>Stores some events, and then starts a view of them.</summary>
    /// <returns>Its name.</returns>
    internal async Task<string> StartAsync(
        Type model, string[]? stored = null, Type? handler = null, ViewOptions? options = null)
    {
        var name = $"{++_started}-jars";
        if (stored is not null) await Application.WriteAsync(name, stored);
        Seen.Clear();
        options = (options ?? LedgerCopy.Options) with { IdPrefixes = [name] };
        typeof(RaftViews).GetMethod(nameof(RaftViews.Start))!
            .MakeGenericMethod(model, handler ?? typeof(PantryKeeper))
            .Invoke(Views, [name, _folder["views"], options]);
        return name;
    }

    internal Task CheckAsync(string name, params IEnumerable<object> events) =>
        Kit.CheckViewAsync(name, events.Select(one => (name, one)));

    internal sealed class MoneyTagger : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged(evt, ["money"]);
    }
}
