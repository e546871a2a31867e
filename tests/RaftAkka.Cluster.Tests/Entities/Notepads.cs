using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An actor system with Akka.Remote and a test region, which the tests of entities share.</summary>
public sealed class Notepads : TimerlessTestKit
{
    public Notepads() : base(EntityNode.Settings.WithFallback(JournalTestKit.Config())) =>
        Region = TestRegion.Start(Sys, Notepad.Region, Notepad.Create, Notepad.Extractor);

    public IActorRef Region { get; }

    public JournalTestKit Kit => JournalTestKit.Get(Sys);

    public Task<string> AskAsync(object command) => Region.AskEntityAsync<string>(command, Patience.Limit);

    /// <summary>The kit polls for each acknowledgement.</summary>
    [Needs(Need.RealTime)]
    public Task RunRemindersAsync(TimeSpan time = default) => Kit.RunRemindersAsync(time, Patience.Limit);

    public Task<string> NoteAsync(string id, string text) => AskAsync(new Notepad.Note(id, text));

    public Task<string> ReadAsync(string id) => AskAsync(new Notepad.Read(id));

    public void Passivate(string id) => TestRegion.Passivate(Region, id);

    /// <summary>A probe gets the reminders of some commands, in place of the region.</summary>
    public async Task<List<Reminder>> HoldBackAsync(string id, params object[] commands)
    {
        var reminders = RaftReminders.Get(Sys);
        reminders.RegisterEntities(Notepad.Region, CreateTestProbe());
        foreach (var command in commands) await AskAsync(command);
        await Kit.AdvanceAsync(TimeSpan.Zero);
        reminders.RegisterEntities(Notepad.Region, Region);
        return await reminders.ListAsync(Recipient.Entity(Notepad.Region, id)).ToListAsync();
    }
}

[CollectionDefinition(nameof(Notepads))]
public sealed class NotepadUsers : ICollectionFixture<Notepads>;
