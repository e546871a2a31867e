using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;
using Akka.Serialization;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>
/// A handler changes an object that it has emitted. Release 0.3.0 stored the object as it was at the end, and
/// 0.4.0 as it was at the call.
/// </summary>
public sealed class ChangedEventTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private static readonly Dictionary<string, (Action<ProjectionContext> Run, string Stored)> Clear = new()
    {
        ["a list is filled"] = (context => Emit(context, new()).Lines.AddRange("tea", "cup"), "tea,cup"),
        ["a list grows"] = (context => Emit(context, Tea()).Lines.Add("cup"), "tea,cup"),
        ["a list is set"] = (context => Emit(context, new()).Lines = ["tea"], "tea"),
        ["a number is set"] = (context => Emit(context, Tea()).Total = 7, "tea for 7"),
        ["a part is set"] = (context => Emit(context, new()).Next = Tea(), "+tea"),
        ["a part is filled"] =
            (context => Emit(context, new() { Next = new() }).Next!.Lines.Add("tea"), "+tea"),
        ["an immutable event's list is filled"] = (context =>
        {
            var lines = new List<string>();
            context.Emit("a", new Receipt(lines));
            lines.Add("tea");
        }, "tea"),
        ["a lazy sequence's source is filled"] = (context =>
        {
            var lines = new List<string>();
            context.Emit("a", new Receipt(lines.Where(line => line.Length > 0)));
            lines.Add("tea");
        }, "tea"),
        ["a sequence can be read only once"] =
            (context => context.Emit("a", new Receipt(Drain(new(["tea", "cup"])))), "tea,cup"),
        ["a buffer is filled"] = (context =>
        {
            byte[] buffer = [(byte)'t', 0, 0];
            context.Emit("a", buffer);
            "ea"u8.CopyTo(buffer.AsSpan(1));
        }, "tea"),
        ["a tagged event is filled"] = (context =>
        {
            var invoice = new Invoice();
            context.Emit("a", new Tagged(invoice, ["due"]));
            invoice.Lines.Add("tea");
        }, "tea"),
        ["the adapter copies, and cannot take the empty event"] =
            (context => Emit(context, new Stamped()).Lines.Add("tea"), "tea"),
        ["the adapter copies, and the event grows"] =
            (context => Emit(context, new Stamped { Lines = ["tea"] }).Lines.Add("cup"), "tea,cup"),
        ["the adapter stamps an unchanged event"] =
            (context => context.Emit("a", new Stamped { Lines = ["tea"] }), "tea"),
        ["an event for two ids is filled"] =
            (context => Emit(context, Emit(context, new()), "b").Lines.Add("tea"), "tea | tea"),
        ["each event is filled before the next"] = (context =>
        {
            Emit(context, new()).Lines.Add("tea");
            Emit(context, new()).Lines.Add("cup");
        }, "tea | cup"),
        ["an id gets one object as it grows"] = (context =>
        {
            var invoice = Emit(context, Emit(context, Tea()));
            invoice.Lines.Add("cup");
            Emit(context, invoice).Lines.Add("pot");
        }, "tea | tea | tea,cup"),
        ["an id gets one tagged object with other values"] = (context =>
        {
            var invoice = Tea();
            for (invoice.Total = 1; invoice.Total < 3; invoice.Total++)
                context.Emit("a", new Tagged(invoice, ["due"]));
        }, "tea for 1 | tea for 2"),
        ["several ids get one object with other values"] = (context =>
        {
            var invoice = Tea();
            for (invoice.Total = 0; invoice.Total < 3; invoice.Total++)
                Emit(context, invoice, $"id-{invoice.Total}");
        }, "tea | tea for 1 | tea for 2"),
        ["a list grows at its start"] = (context => Emit(context, Tea()).Lines.Insert(0, "cup"), "cup,tea"),
        ["a sorted dictionary grows"] = (context =>
        {
            var stock = new SortedDictionary<string, int> { ["tea"] = 2 };
            context.Emit("a", new Stock(stock));
            stock["cup"] = 1;
        }, "[cup, 1],[tea, 2]"),
        ["a member that is not stored changes"] = (context => Emit(context, Tea()).Touch(), "tea"),
    };

    private static readonly Dictionary<string, (Action<ProjectionContext> Run, string Stored)> Unclear = new()
    {
        ["a list is cleared"] = (context => Emit(context, Tea()).Lines.Clear(), "tea"),
        ["the adapter cannot take the cleared event"] =
            (context => Emit(context, new Stamped { Lines = ["tea"] }).Lines.Clear(), "tea"),
        ["a line is replaced by one beyond the limit"] =
            (context => Emit(context, Tea()).Lines[0] = new string('x', 2_200_000), "tea"),
        ["a number is overwritten"] = (context => Emit(context, new() { Total = 5 }).Total = 7, " for 5"),
        ["a part is replaced by one of another type"] =
            (context => Emit(context, new() { Next = Tea() }).Next = new Stamped { Lines = ["cup"] }, "+tea"),
        ["a list grows, but loses one of two equal lines"] =
            (context => Emit(context, new() { Lines = ["tea", "tea"] }).Lines = ["cup", "pot", "tea"],
                "tea,tea"),
        ["an object grows and is overwritten between two ids"] = (context =>
        {
            var invoice = Emit(context, new() { Lines = ["tea"], Total = 5 });
            invoice.Lines.Add("cup");
            invoice.Total += 2;
            context.Emit("b", invoice);
        }, "tea for 5 | tea,cup for 7"),
        ["a zero is set between two ids"] = (context =>
        {
            var invoice = Emit(context, Tea());
            invoice.Total = 30;
            context.Emit("b", invoice);
        }, "tea | tea for 30"),
        ["a part is removed"] = (context => Emit(context, new() { Next = Tea() }).Next = null, "+tea"),
        ["the adapter copies, and a line is replaced"] =
            (context => Emit(context, new Stamped { Lines = ["tea"] }).Lines[0] = "cup", "tea"),
        ["a buffer is overwritten"] = (context =>
        {
            var buffer = "tea"u8.ToArray();
            context.Emit("a", buffer);
            "cup"u8.CopyTo(buffer);
        }, "tea"),
        ["an object grows between two ids"] = (context =>
        {
            var invoice = Emit(context, Tea());
            invoice.Lines.Add("cup");
            context.Emit("b", invoice);
        }, "tea | tea,cup"),
        ["a list grows between two events"] = (context =>
        {
            var lines = Emit(context, Tea()).Lines;
            lines.Add("cup");
            context.Emit("a", new Receipt(lines));
        }, "tea | tea,cup"),
        ["one list is cleared after each event"] = (context =>
        {
            var lines = new List<string>();
            foreach (var line in (string[])["tea", "cup"])
            {
                lines.Add(line);
                context.Emit("a", new Receipt(lines));
                lines.Clear();
            }
        }, "tea | cup"),
    };

    private static readonly string[] WithEqualStates =
        ["the adapter stamps an unchanged event", "a member that is not stored changes"];

    private readonly WarningLog _log = new();

    public static TheoryData<string> ClearCases => [.. Clear.Keys];

    public static TheoryData<string> UnclearCases => [.. Unclear.Keys];

    [Theory, MemberData(nameof(ClearCases))]
    public void The_events_are_stored_as_the_handler_meant_them(string name)
    {
        Assert.Equal(Clear[name].Stored, Run(system.System, Clear[name].Run));
        Assert.Equal(WithEqualStates.Contains(name) ? 0 : 1, _log.Lines.Count);
    }

    [Theory, MemberData(nameof(UnclearCases))]
    public void The_state_at_the_call_is_stored_if_the_handler_may_have_meant_either(string name)
    {
        Assert.Equal(Unclear[name].Stored, Run(system.System, Unclear[name].Run));
        Assert.Contains("stores its state at the call", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_projection_warns_once_for_each_type_and_stored_state()
    {
        var plan = PlanOf(system.System);

        Run(plan, context => Emit(context, Tea()).Lines.Clear());
        Run(plan, context => Emit(context, Tea(), "b").Lines.Clear());
        Run(plan, context => Emit(context, Tea(), "c").Total = 30);
        Run(plan, context => Emit(context, Tea(), "d").Total = 30);
        Run(plan, context => Emit(context, new Stamped { Lines = ["tea"] }, "e").Lines.Clear());

        Assert.Collection(
            _log.Lines,
            line => Assert.Matches("projection p for \"a\", a .*Invoice, has changed.* at the call", line),
            line => Assert.Matches("projection p for \"c\", a .*Invoice, has changed.* last state", line),
            line => Assert.Matches("projection p for \"e\", a .*Stamped, has changed.* at the call", line));
    }

    [Fact]
    public void An_event_that_is_filled_with_an_unreadable_value_fails()
    {
        var failure = Assert.Throws<SerializationException>(() => Run(system.System, context =>
        {
            var parts = new List<IReadOnlyList<string>>();
            context.Emit("a", parts);
            parts.Add(["tea"]);
        }));

        Assert.Contains("cannot read back the member [0]", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_event_that_is_filled_beyond_the_limit_fails() =>
        Assert.Throws<ArgumentException>(() => Run(system.System, context =>
        {
            Emit(context, new()).Lines.Add(new string('x', 1_100_000));
            Emit(context, new()).Lines.Add(new string('x', 1_100_000));
        }));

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

    private static Invoice Tea() => new() { Lines = ["tea"] };

    private static Invoice Emit(ProjectionContext context, Invoice invoice, string id = "a")
    {
        context.Emit(id, invoice);
        return invoice;
    }

    private static IEnumerable<string> Drain(Queue<string> lines)
    {
        while (lines.TryDequeue(out var line)) yield return line;
    }

    private ProjectionPlan PlanOf(ExtendedActorSystem serializers)
    {
        var adapters = EventAdapters.Create(serializers, ConfigurationFactory.ParseString($$"""
            event-adapters.stamp = "{{typeof(Stamper).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{typeof(Stamped).FullName}}, RaftAkka.Cluster.Tests" = stamp }
            """));
        return new ProjectionPlan("p", new(), null!, null!, new Payloads(serializers, null), adapters, _log);
    }

    private string Run(ExtendedActorSystem serializers, Action<ProjectionContext> handle) =>
        Run(PlanOf(serializers), handle);

    // Returns the stored events as a text.
    private static string Run(ProjectionPlan plan, Action<ProjectionContext> handle)
    {
        var effects = new EventEffects(plan, new PendingEvent(1, default));

        handle(new ProjectionContext { Effects = effects });

        return string.Join(" | ", effects.Finish()!.Effects.Cast<EmitEvent>().Select(TextOf));

        string TextOf(EmitEvent emitted)
        {
            var record = new Unpacker(emitted.Event.Span);
            var content = new Unpacker(EventFields.Read(ref record).Content);
            _ = (content.Number(), content.Number(), content.Bytes().Length, content.Bytes().Length);
            var manifest = default(RepeatedText);
            var stored = plan.Payloads.Read(content, ref manifest);
            return stored is byte[] bytes ? Encoding.UTF8.GetString(bytes) : $"{stored}";
        }
    }

    private class Invoice
    {
        private int _version = 1;

        public List<string> Lines { get; set; } = [];

        public decimal Total { get; set; }

        public Invoice? Next { get; set; }

        public void Touch() => _version++;

        public override string ToString() =>
            string.Join(',', Lines) + (Total == 0 ? "" : $" for {Total:0}")
            + (Next is null ? "" : $"+{Next}");
    }

    private sealed class Stamped : Invoice;

    private sealed record Receipt(
        [property: Newtonsoft.Json.JsonProperty(TypeNameHandling = Newtonsoft.Json.TypeNameHandling.None)]
        IEnumerable<string> Lines,
        Guid Stamp = default)
    {
        public override string ToString() => string.Join(',', Lines);
    }

    private sealed record Stock(SortedDictionary<string, int> Counts)
    {
        public override string ToString() => string.Join(',', Counts);
    }

    private sealed class Stamper : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => evt is Invoice { Lines: [var first, .. var rest] }
            ? new Tagged(new Receipt([first, .. rest], Guid.NewGuid()), [first])
            : throw new InvalidOperationException("The invoice has no line.");
    }

    private sealed class WarningLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public List<string> Lines { get; } = [];

        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            Lines.Add($"{message}");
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
