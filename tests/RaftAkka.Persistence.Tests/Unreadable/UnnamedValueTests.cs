using System.Collections;
using System.Dynamic;
using System.Runtime.Serialization;
using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.Unreadable;

/// <summary>What the journal of an application with typed values does with types of others.</summary>
public sealed class UnnamedValueTests(UnnamedValueTests.Systems systems)
    : IClassFixture<UnnamedValueTests.Systems>
{
    private const string TimeAsText = "2026-01-01T12:00:00+02:00";

    // Akka's JSON gives each of these back as another value.
    private static readonly Dictionary<string, object> OfDotNet = new()
    {
        ["a list of objects"] = new List<object> { (short)1, Guid.AllBitsSet, TimeAsText, DayOfWeek.Friday },
        ["a dictionary of objects"] = new Dictionary<string, object> { ["a"] = 1UL, ["b"] = TimeSpan.Zero },
        ["an array of objects"] = new object[] { 'a', (byte)1 },
        ["a tuple"] = Tuple.Create<object, int>(Guid.AllBitsSet, 1),
        ["a stack"] = new Stack<int>([1, 2]),
        ["a list of texts"] = new List<string> { TimeAsText },
        ["a text"] = TimeAsText,
        ["an id"] = Guid.AllBitsSet,
        ["an enum"] = DayOfWeek.Friday,
    };

    private static readonly Dictionary<string, (object Value, string Named)> Changed = new()
    {
        ["an object in a library's class"] = (new Library(Guid.AllBitsSet), "Library.Content"),
        ["a zero where the default is 1"] = (new Library("a") { Quantity = 0 }, "Library.Quantity"),
        ["a list of a library's class"] = (new List<Library> { new((short)1) }, "[0].Content"),
        ["a library's enum"] = (Shade.Dark, "Shade"),
        ["a grid of objects"] = (new object[,] { { (short)1 } }, "Object[,]"),
        ["an ArrayList"] = (new ArrayList { (short)1 }, "ArrayList"),
        ["a Hashtable"] = (new Hashtable { [1] = "a" }, "Hashtable"),
        ["an ExpandoObject"] = (Expando((short)1), "ExpandoObject"),
    };

    private enum Shade { Light, Dark }

    public static TheoryData<string> CasesOfDotNet => [.. OfDotNet.Keys];

    public static TheoryData<string> ChangedCases => [.. Changed.Keys];

    [Theory, MemberData(nameof(CasesOfDotNet))]
    public void A_collection_or_scalar_of_dotnet_reads_as_it_was_written(string name) =>
        Assert.Equal(Show(OfDotNet[name]), Show(Stored(OfDotNet[name], systems.Typed)));

    [Theory, MemberData(nameof(ChangedCases))]
    public void A_value_that_the_json_of_akka_would_change_is_refused_by_name(string name)
    {
        var (value, named) = Changed[name];

        var refusal = Assert.Throws<SerializationException>(() => Stored(value, systems.Typed));

        Assert.Contains(named, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unchanged_value_of_a_library_is_stored_also_with_an_actor_that_has_stopped()
    {
        var stopped = systems.Typed.ActorOf(Props.Empty);
        await stopped.GracefulStop(Patience.Limit);

        Assert.Equal(new Library(3), Stored(new Library(3), systems.Typed));
        Assert.Equal(stopped.Path, ((Reply)Stored(new Reply(stopped), systems.Typed)).To.Path);
    }

    [Theory]
    [InlineData("an object in a library's class"), InlineData("a zero where the default is 1")]
    [InlineData("a list of a library's class"), InlineData("a library's enum")]
    public void An_application_that_writes_no_typed_values_refuses_a_changed_value_too(string name)
    {
        var (value, named) = Changed[name];

        var refusal = Assert.Throws<SerializationException>(() => Stored(value, systems.ReadOnly));

        Assert.Contains(named, refusal.Message, StringComparison.Ordinal);
    }

    private static object Stored(object value, ExtendedActorSystem system)
    {
        var (payloads, manifest) = (new Payloads(system, defaultSerializer: null), default(RepeatedText));
        using var record = new Packer();
        var bytes = payloads.Write(record, value);
        payloads.RequireReadable(value, bytes);
        return payloads.Read(new Unpacker(record.Raw(bytes).Written), ref manifest);
    }

    private static string Show(object? value) => $"{value?.GetType()} " + value switch
    {
        IDictionary map => Show(map.Keys) + Show(map.Values),
        ICollection items => string.Join(", ", items.Cast<object>().Select(Show)),
        Tuple<object, int> pair => Show(pair.Item1),
        _ => $"{value}",
    };

    private static ExpandoObject Expando(object content)
    {
        var made = new ExpandoObject();
        made.TryAdd("Content", content);
        return made;
    }

    public sealed class Systems : IDisposable
    {
        public ExtendedActorSystem Typed { get; } = Start(readOnly: false);

        public ExtendedActorSystem ReadOnly { get; } = Start(readOnly: true);

        public void Dispose()
        {
            Typed.Dispose();
            ReadOnly.Dispose();
        }

        private static ExtendedActorSystem Start(bool readOnly)
        {
            var options = new TypedValueOptions(typeof(Systems).Assembly)
            {
                Includes = _ => false,
                ReadOnly = readOnly,
            };
            var quiet = BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }");
            return TimerlessSystem.Create("shop", options.ToSetup().And(quiet));
        }
    }

    private sealed record Library(object Content)
    {
        public int Quantity { get; init; } = 1;
    }

    private sealed record Reply(IActorRef To);
}
