using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary><c>Emit</c> serializes an event at the call.</summary>
public sealed class EmittedEventTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    [Theory, InlineData(false), InlineData(true)]
    public void An_object_that_changes_after_the_call_fails_its_event(bool isTagged)
    {
        var failure = Assert.Throws<InvalidOperationException>(() => Run(system.System, context =>
        {
            var invoice = new Invoice();
            context.Emit("a", isTagged ? new Tagged(invoice, ["due"]) : invoice);
            invoice.Lines.Add("tea");
        }));

        Assert.Matches("has changed its .*Invoice after it passed that object", failure.Message);
    }

    [Fact]
    public void An_object_that_could_change_but_does_not_is_stored() => Assert.Equal(
        "tea", Run(system.System, context => context.Emit("a", new Invoice { Lines = ["tea"] })));

    [Fact]
    public void A_sequence_that_can_be_read_only_once_is_stored_whole() =>
        Assert.Equal(
            "tea,cup",
            Run(system.System, context => context.Emit("a", new Receipt(Drain(new(["tea", "cup"]))))));

    [Fact]
    public void The_call_throws_for_an_unreadable_event() =>
        Run(system.System, context =>
        {
            context.Emit("a", new Stamped { Lines = ["tea"] });
            List<IReadOnlyList<string>> parts = [["tea"]];

            var failure = Assert.Throws<SerializationException>(() => context.Emit("a", parts));

            Assert.Contains("cannot read back the member [0]", failure.Message, StringComparison.Ordinal);
        });

    [Fact]
    public void The_call_throws_for_an_event_that_its_adapter_refuses() =>
        Run(system.System, context =>
        {
            context.Emit("a", new Stamped { Lines = ["tea"] });

            Assert.Throws<InvalidOperationException>(() => context.Emit("a", new Stamped()));
        });

    [Fact]
    public void The_first_event_beyond_the_limit_throws()
    {
        var stored = Run(system.System, context =>
        {
            context.Emit("a", new string('x', 1_100_000));
            Assert.Throws<ArgumentException>(() => context.Emit("a", new string('y', 1_100_000)));
        });

        Assert.Equal(1_100_000, stored.Length);
    }

    [Fact]
    public void Events_may_take_all_bytes_that_they_could_in_every_release()
    {
        // Together they are just below the limit, if each is counted as it is in a command.
        var stored = Run(system.System, context =>
        {
            for (var call = 0; call < 9999; call++) context.Emit("a", new string('x', 170));
        });

        Assert.Equal(9999, stored.Split('|').Length);
    }

    [Fact]
    public void A_long_text_is_stored_if_the_applications_serializer_shrinks_it()
    {
        using var shrinking = TimerlessSystem.Create("shrinking", $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.actor.serializers.runs = "{{typeof(RunLength).AssemblyQualifiedName}}"
            akka.actor.serialization-bindings { "System.String" = runs }
            """);

        var stored = Run(shrinking, context => context.Emit("a", new string('x', 3_000_000)));

        Assert.Equal(3_000_000, stored.Length);
    }

    private static IEnumerable<string> Drain(Queue<string> lines)
    {
        while (lines.TryDequeue(out var line)) yield return line;
    }

    private static ProjectionPlan PlanOf(ExtendedActorSystem serializers)
    {
        var adapters = EventAdapters.Create(serializers, ConfigurationFactory.ParseString($$"""
            event-adapters.stamp = "{{typeof(Stamper).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{typeof(Stamped).FullName}}, RaftAkka.Cluster.Tests" = stamp }
            """));
        return new ProjectionPlan(
            "p", new(), null!, null!, new Payloads(serializers, null), adapters, NoLogger.Instance);
    }

    // Returns the stored events as a text.
    private static string Run(ExtendedActorSystem serializers, Action<ProjectionContext> handle)
    {
        var plan = PlanOf(serializers);
        using var handled = new Packer();
        new EventEncoder(plan.Payloads, () => default).Write(handled.Text("b"), [new Persistent(1, 1, "b")]);
        var effects = new EventEffects(plan, new PendingEvent(1, handled.ToArray()));

        handle(new ProjectionContext { Effects = effects });

        return string.Join(" | ", effects.Finish().Effects.Cast<EmitEvent>().Select(TextOf));

        string TextOf(EmitEvent emitted)
        {
            var record = new Unpacker(emitted.Event.Span);
            var content = new Unpacker(EventFields.Read(ref record).Content);
            _ = (content.Number(), content.Number(), content.Bytes().Length, content.Bytes().Length);
            var manifest = default(RepeatedText);
            return $"{plan.Payloads.Read(content, ref manifest)}";
        }
    }

    private class Invoice
    {
        public List<string> Lines { get; set; } = [];

        public override string ToString() => string.Join(',', Lines);
    }

    private sealed class Stamped : Invoice;

    private sealed record Receipt(
        [property: Newtonsoft.Json.JsonProperty(TypeNameHandling = Newtonsoft.Json.TypeNameHandling.None)]
        IEnumerable<string> Lines,
        Guid Stamp = default)
    {
        public override string ToString() => string.Join(',', Lines);
    }

    private sealed class Stamper : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => evt is Invoice { Lines: [var first, .. var rest] }
            ? new Tagged(new Receipt([first, .. rest], Guid.NewGuid()), [first])
            : throw new InvalidOperationException("The invoice has no line.");
    }

    private sealed class RunLength(ExtendedActorSystem owner) : Serializer(owner)
    {
        public override int Identifier => 901;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => BitConverter.GetBytes(((string)obj).Length);

        public override object FromBinary(byte[] bytes, Type type) =>
            new string('x', BitConverter.ToInt32(bytes));
    }
}
