using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Cluster.Entities;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An actor system with a journal and a test region. Its scheduler stands still.</summary>
public sealed class Notepads : TimerlessTestKit
{
    private static readonly Config Settings = ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, loggers = [] }
        {{PatientApplication.Journal}}
        """);

    public Notepads() : base(Settings.WithFallback(JournalTestKit.Config())) =>
        Region = TestRegion.Start(Sys, Notepad.Region, Notepad.Create, Notepad.Extractor);

    public IActorRef Region { get; }

    public JournalTestKit Kit => JournalTestKit.Get(Sys);

    public Task<string> AskAsync(object command) => Region.Ask<string>(command, Patience.Limit);

    /// <summary>The kit polls for each acknowledgement.</summary>
    [Needs(Need.RealTime)]
    public Task RunRemindersAsync(TimeSpan time = default) => Kit.RunRemindersAsync(time, Patience.Limit);

    public Task<string> NoteAsync(string id, string text) => AskAsync(new Notepad.Note(id, text));

    public Task<string> ReadAsync(string id) => AskAsync(new Notepad.Read(id));

    public void Passivate(string id) => TestRegion.Passivate(Region, id);
}

[CollectionDefinition(nameof(Notepads))]
public sealed class NotepadUsers : ICollectionFixture<Notepads>;
