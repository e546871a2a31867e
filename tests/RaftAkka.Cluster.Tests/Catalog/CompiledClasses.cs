using System.Reflection;
using System.Runtime.Loader;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Tests.Aggregates.Releases;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>One process of a release that has only classes of events and messages.</summary>
internal sealed class CompiledClasses : IDisposable
{
    private readonly DirectJournal _journal;
    private readonly Assembly _program;
    private readonly ExtendedActorSystem _system;
    private readonly Payloads _payloads;
    private readonly StoredClasses _classes;

    /// <param name="journal">The journal of all releases.</param>
    /// <param name="source">The classes. The method <c>Sample</c> makes the value that is stored.</param>
    public CompiledClasses(DirectJournal journal, string source)
    {
        using var image = new MemoryStream(CompiledRelease.Compile("Shop", [source]));
        (_journal, _program) = (journal, new AssemblyLoadContext("release").LoadFromStream(image));
        var quiet = BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }");
        _system = TimerlessSystem.Create("release", new TypedValueOptions(_program).ToSetup().And(quiet));
        var written = new WrittenClasses();
        _payloads = Payloads.Of(_system, "journal", Akka.Configuration.Config.Empty, written: written);
        _classes = new StoredClasses(journal.Client, _payloads, written);
    }

    /// <summary>Compares the release with the catalog, and records it unless it has conflicts.</summary>
    public async Task<IReadOnlyList<Conflict>> StartAsync()
    {
        _journal.Apply(new AdoptCatalog());
        var catalog = (await _journal.Client.ReadCatalogAsync(default))!;
        var (conflicts, entries) = await _classes.CompareAsync(catalog, default);
        if (conflicts is not []) return conflicts;

        Assert.True(await _journal.Client.TryChangeCatalogAsync(catalog.Revision, entries, default));
        _classes.OnRecorded(catalog);
        return [];
    }

    /// <summary>Stores the sample as the first event of an id.</summary>
    public void StoreEvent(string id)
    {
        using var events = new Packer();
        new EventEncoder(_payloads, () => _journal.Now).Write(events, [new Persistent(Sample(), 1, id)]);
        Assert.IsType<Done>(_journal.Apply(new WriteEvents(DirectJournal.Name(id), 0, events.ToArray())));
    }

    /// <summary>Stores the sample as a reminder.</summary>
    public void StoreMessage(string key)
    {
        using var message = new Packer();
        var sample = Sample();
        var payload = _payloads.Write(message, sample);
        _payloads.Written!.OnWriting(StoredAs.Message, sample.GetType(), message.Raw(payload).Written);
        Edit(ReminderAction.ScheduleKnown, new StoredReminder("bank", key) { Message = message.ToArray() });
    }

    public void CancelMessage(string key) => Edit(ReminderAction.Cancel, new StoredReminder("bank", key));

    public void Dispose() => _system.Dispose();

    private void Edit(ReminderAction action, StoredReminder reminder) =>
        _journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(action, reminder)])));

    private object Sample() => _program.GetType("Samples", true)!.GetMethod("Sample")!.Invoke(null, null)!;
}
