using System.Text;
using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Serialization;
using Akka.Streams;
using Akka.Streams.Supervision;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

[Needs(Need.RealTime)]
public sealed class UnreadableEventTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_query_names_each_unreadable_event_and_can_skip_it()
    {
        await using var application = Start(
            $$"""
            {{At(_folder["journal"])}}
            event-adapters.picky = "{{typeof(PickyAdapter).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{typeof(Note).AssemblyQualifiedName}}" = picky }
            """,
            $$"""
            akka.actor.serializers.picky = "{{typeof(PickySerializer).AssemblyQualifiedName}}"
            akka.actor.serialization-bindings { "{{typeof(Note).AssemblyQualifiedName}}" = picky }
            """);
        await application.WriteAsync("other", "first");
        await application.WriteAsync("a", new Note("serializer"), new Note("adapter"), "last");

        var bySerializer = await FailureAfterAsync(0);
        var byAdapter = await FailureAfterAsync(bySerializer.Offset);
        var rest = application.Queries.CurrentAllEvents(Offset.Sequence(byAdapter.Offset));
        var resumed = application.Queries.CurrentAllEvents()
            .WithAttributes(ActorAttributes.CreateSupervisionStrategy(Deciders.ResumingDecider));

        Assert.StartsWith(
            "The event at offset 2, number 1 of \"a\", cannot be read: ", bySerializer.Message,
            StringComparison.Ordinal);
        Assert.Equal((3, "a", 2), (byAdapter.Offset, byAdapter.PersistenceId, byAdapter.SequenceNr));
        Assert.IsType<FormatException>(byAdapter.InnerException);
        Assert.Equal(["last"], (await application.AllAsync(rest)).Select(found => found.Event));
        Assert.Equal(["first", "last"], (await application.AllAsync(resumed)).Select(found => found.Event));

        Task<UnreadableEventException> FailureAfterAsync(long offset) =>
            Assert.ThrowsAsync<UnreadableEventException>(
                () => application.AllAsync(application.Queries.AllEvents(Offset.Sequence(offset))));
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>An event that one part fails to read.</summary>
    public sealed record Note(string FailsIn);

    public sealed class PickySerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 9041;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(((Note)obj).FailsIn);

        public override object FromBinary(byte[] bytes, Type type) =>
            bytes.SequenceEqual("adapter"u8) ? new Note("adapter") : throw new FormatException("no note");
    }

    public sealed class PickyAdapter : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) =>
            throw new FormatException("too old");
    }
}
