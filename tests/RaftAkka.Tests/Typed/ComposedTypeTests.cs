using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;

namespace RaftAkka.Tests.Typed;

/// <summary>
/// Composes types of scalars, containers and member styles. Each layer prints its value through its own
/// public members, so the verdict does not depend on the codec's comparison.
/// </summary>
public sealed class ComposedTypeTests
{
    internal const int Layers = 46;

    private static readonly JsonStateMachineCodec Web = new(JsonSerializerOptions.Web);

    private static readonly Composed[] Scalars =
    [
        OneOf(text => string.Join('.', text.Select(unit => (int)unit)), "", "ann", "é\" :😀", "a😀"[..2]),
        OneOf(number => $"{number}", 0, -1, int.MaxValue),
        OneOf(number => $"{number}", 0m, 0.00m, 1.50m, decimal.MinValue),
        OneOf(number => $"{number}", double.NaN, -0.0, 0.1, double.NegativeInfinity),
        OneOf(
            time => $"{time:O}",
            [.. Enum.GetValues<DateTimeKind>().Select(kind => new DateTime(1L << 59, kind))]),
        OneOf(time => $"{time:O}", default, new DateTimeOffset(1L << 59, TimeSpan.FromHours(2))),
        OneOf(day => $"{day}", DayOfWeek.Sunday, DayOfWeek.Friday, (DayOfWeek)9),
        OneOf(number => $"{number}", BigInteger.Zero, BigInteger.Pow(7, 50)),
        OneOf<byte[]>(Convert.ToHexString, [], [1, 255]),
        OneOf<Positional<long?>>(box => $"{box.Value}", new(null), new(0), new(5)),
        new Composed<Random>(_ => new Random(1), _ => "", IsStorable: false),
    ];

    private static IEnumerable<int> Seeds => Enumerable.Range(0, Sweep.Of(whole: 500, part: Layers));

    // The other process has other hash codes, and has never seen the values.
    [Fact]
    [Needs(Need.Processes)]
    public async Task Everyday_types_come_back_exactly_in_another_process_and_the_others_are_refused()
    {
        var host = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        using var other = Process.Start(new ProcessStartInfo(host, [typeof(Composed).Assembly.Location])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        var (answers, expected) = (other.StandardOutput.ReadToEndAsync(), new List<string>());

        using (var input = other.StandardInput)
        {
            Assert.All(Seeds, seed =>
            {
                var (sample, random, codec) = Compose(seed);
                if (sample.Check(random, codec) is not var (shown, stored)) return;

                input.WriteLine(string.Join(' ', [seed, .. stored.Select(Convert.ToHexString)]));
                expected.Add($"{seed} {shown}");
            });
        }

        Assert.Equal(expected, (await answers).Split(Environment.NewLine)[..^1]);
    }

    [Fact]
    public void A_member_reaches_its_field_in_every_other_version_of_its_type() => Assert.All(Seeds, seed =>
    {
        var random = new Random(seed);
        Scalars[seed % (Scalars.Length - 1)].Wrap(random.Next(Layers)).CheckSomeVersions(random);
    });

    // A sample can miss a pair. A ReadOnlyMemory in plain JSON failed only for a property without a setter.
    [Fact]
    public void Each_layer_passes_between_all_versions_of_its_type() => Assert.All(
        Enumerable.Range(0, Layers),
        layer => OneOf(number => $"{number}", 1, 2).Wrap(layer).CheckAllVersions(new Random(layer)));

    /// <summary>Runs in the other process: answers each line of bytes with what they hold.</summary>
    internal static void ReadAll(TextReader input, TextWriter output)
    {
        while (input.ReadLine()?.Split(' ') is [var seed, .. var stored])
        {
            var (sample, _, codec) = Compose(int.Parse(seed, CultureInfo.InvariantCulture));
            output.WriteLine($"{seed} {sample.Read([.. stored.Select(Convert.FromHexString)], codec)}");
        }
    }

    private static (Composed Sample, Random Random, JsonStateMachineCodec Codec) Compose(int seed)
    {
        var random = new Random(seed);
        var sample = Scalars[seed % Scalars.Length].Wrap(seed % Layers);
        for (var more = random.Next(3); more > 0; more--) sample = sample.Wrap(random.Next(Layers));
        return (sample, random, seed % 5 == 0 ? Web : Trips.Codec);
    }

    private static Composed<T> OneOf<T>(Func<T, string> show, params T[] values)
        where T : notnull => new(random => values[random.Next(values.Length)], show, IsStorable: true);
}

internal abstract record Composed
{
    public abstract Composed Wrap(int layer);

    /// <summary>Returns the bytes of a value, and what <see cref="Read"/> must make of them.</summary>
    public abstract (string Shown, byte[][] Stored)? Check(Random random, JsonStateMachineCodec codec);

    public abstract string Read(byte[][] stored, JsonStateMachineCodec codec);

    public abstract void CheckSomeVersions(Random random);

    public abstract void CheckAllVersions(Random random);
}

internal sealed record Composed<T>(Func<Random, T> Make, Func<T, string> Show, bool IsStorable) : Composed
    where T : notnull
{
    public override (string, byte[][])? Check(Random random, JsonStateMachineCodec codec)
    {
        var value = Make(random);
        if (!IsStorable)
        {
            Trips.IsRefused("Random", () => Trips.Sent(value, codec));
            Trips.IsRefused("Random", () => Trips.Answered(value, codec));
            Trips.IsRefused("Random", () => Trips.Told(value, codec));
            Trips.IsRefused("Random", () => new Keeper<T>(value, codec));
            return null;
        }

        var expected = Show(value);
        Assert.All(Trips.AllWays(value, codec), copy => Assert.Equal(expected, Show(copy)));

        // The first message of a type is decoded when it is written. For the others, only a proof vouches.
        foreach (var message in (T[])[value, Make(random), Make(random), Make(random)])
            Assert.Equal(Show(message), Show(Trips.Told(message, codec)));

        // What release 70fefb1 wrote and brought back still comes back.
        byte[]? old = null;
        _ = Record.Exception(() => old = JsonSerializer.SerializeToUtf8Bytes(value, Trips.OlderServer));
        if (old is not null && Record.Exception(() => Assert.Equal(expected, Show(Older(old)))) is null)
        {
            Assert.Equal(expected, Show(Trips.Replayed<T>(old)));
            Assert.Equal(expected, Show(Trips.Restore<T>([.. Envelope.Header, .. old])));
        }

        byte[][] stored =
        [
            Trips.Request(value, codec), codec.EncodeReply(value, typeof(T), Strictness.Strict),
            Trips.Snapshot(value, codec),
        ];
        return (Describe([value, value, value], codec), stored);

        static T Older(byte[] request) => JsonSerializer.Deserialize<T>(request, Trips.OlderServer)!;
    }

    public override string Read(byte[][] stored, JsonStateMachineCodec codec) => Describe(
        [
            Trips.Receive<T>(stored[0], codec), (T)codec.DecodeReply(stored[1], typeof(T))!,
            Trips.Restore<T>(stored[2], codec),
        ],
        codec);

    public override void CheckSomeVersions(Random random)
    {
        var value = Make(random);
        var versions = VersionsOf(value);
        CheckVersions(value, versions[random.Next(versions.Length)](), random.GetItems(versions, 3));
    }

    public override void CheckAllVersions(Random random)
    {
        var value = Make(random);
        var versions = VersionsOf(value);
        Assert.All(versions, make => CheckVersions(value, make(), versions));
    }

    private static Func<IHolds<T>>[] VersionsOf(T value) =>
    [
        () => new AsRecord<T>(value), () => new AsStruct<T>(value), () => new InBase<T> { Value = value },
        () => WithPrivateSetter<T>.Of(value), () => new WithPublicField<T> { Value = value },
        () => new WithPrivateField<T>(value), () => WithBackingField<T>.Of(value),
        () => new WithParameter<T>(value), () => WithPrivateConstructor<T>.Of(value),
    ];

    private void CheckVersions(T value, IHolds<T> old, Func<IHolds<T>>[] laterVersions)
    {
        var snapshot = new MemoryStream();
        var request = Trips.Codec.EncodeRequest(old, old.GetType());
        Trips.Codec.WriteState(snapshot, old, old.GetType());

        Assert.All(laterVersions.Select(make => make().GetType()), later => Assert.All(
            [
                Trips.Codec.DecodeRequest(request, later),
                Trips.Codec.ReadState(new MemoryStream(snapshot.ToArray()), later),
            ],
            read => Assert.Equal(Show(value), Show(((IHolds<T>)read!).Reveal()))));
    }

    // The last value is the state. Escaped, because the consoles of the processes may differ in encoding.
    private string Describe(T[] values, JsonStateMachineCodec codec) =>
        Uri.EscapeDataString($"{string.Join(' ', values.Select(Show))} {Trips.Digest(values[^1], codec)}");

    // Each layer is a lambda, so that only the chosen one is compiled for this T.
    public override Composed Wrap(int layer) => new Func<Composed>[ComposedTypeTests.Layers]
    {
        () => One(one => new Positional<T>(one), box => box.Value),
        () => One(one => new RecordStruct<T>(one), box => box.Value),
        () => One(one => new TwoConstructors<T>(one), box => box.Value),
        () => One(one => new Settable<T> { Value = one }, box => box.Value),
        () => One(PrivateSetter<T>.Of, box => box.Value),
        () => One(one => new PrimaryConstructor<T>(one), box => box.Reveal()),
        () => One(one => new GetOnlyStruct<T>(one), box => box.Value),
        () => One(one => new GetOnlyList<T> { Items = { [0] = one } }, box => box.Items.Single()),
        () => One(one => new ReadOnlyView<T>().With(one), box => box.Items.Single()),
        () => One(one => new IgnoredField<T> { Value = one }, box => box.Value),
        () => One(one => new ListSubclass<T> { Extra = one }, box => box.Extra),
        () => One<Base<T>>(one => new Derived<T>(one), box => ((Derived<T>)box).Value),
        () => One(
            one => new Ring<T> { Value = one }.Closed(), box => box.Others.First().Others.First().Value),
        () => One(one => (1, one), pair => pair.one),
        () => One(one => Tuple.Create(one, "a"), pair => pair.Item1),
        () => One(one => new { Value = one }, box => box.Value),
        () => One(one => new[,] { { one, one, one }, { one, one, one } }, grid => grid[1, 2]),
        () => One(one => new Dictionary<T, int> { [one] = 1 }, map => map.Keys.Single()),
        () => One(one => new PriorityQueue<T, int>([(one, 1)]), queue => queue.Peek()),
        () => One(one => new ReadOnlyMemory<T>([one]), memory => memory.Span[0]),
        () => Many(all => all),
        () => Many(all => all.ToList()),
        () => Many<IReadOnlyList<T>>(all => [.. all]),
        () => Many<IEnumerable<T>>(all => new Queue<T>(all)),
        () => Many<IReadOnlyCollection<T>>(all => new Stack<T>(all)),
        () => Many<IImmutableList<T>>(all => all.ToImmutableList()),
        () => Many(all => new Stack<T>(all)),
        () => Many(all => new ConcurrentQueue<T>(all)),
        () => Many(all => new LinkedList<T>(all)),
        () => Many(all => new ObservableCollection<T>(all)),
        () => Many(all => all.AsReadOnly()),
        () => Many(all => all.ToImmutableArray()),
        () => Many(ImmutableStack.CreateRange),
        () => Many(ImmutableQueue.CreateRange),
        () => Set(all => all.ToHashSet()),
        () => Set(all => all.ToImmutableHashSet()),
        () => Set(all => all.ToFrozenSet()),
        () => Set<IReadOnlySet<T>>(all => all.ToHashSet()),
        () => Map(all => all),
        () => Map(all => new ConcurrentDictionary<string, T>(all, StringComparer.OrdinalIgnoreCase)),
        () => Map(all => all.ToImmutableDictionary()),
        () => Map(all => all.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase)),
        () => Map<IReadOnlyDictionary<string, T>>(all => all.AsReadOnly()),
        () => Map<IReadOnlyDictionary<string, T>>(
            all => all.ToDictionary(StringComparer.OrdinalIgnoreCase)),
        () => Map(all => new SortedDictionary<string, T>(all, StringComparer.Ordinal), isOrdered: true),
        () => Map(all => new OrderedDictionary<string, T>(all), isOrdered: true),
    }[layer]();

    private Composed<TBox> One<TBox>(Func<T, TBox> wrap, Func<TBox, T> unwrap)
        where TBox : notnull => new(random => wrap(Make(random)), box => Show(unwrap(box)), IsStorable);

    private Composed<TAll> Many<TAll>(Func<T[], TAll> collect, bool isOrdered = true)
        where TAll : IEnumerable<T> => new(
            random => collect([Make(random), Make(random), Make(random)]),
            all => Join(all.Select(Show), isOrdered), IsStorable);

    private Composed<TAll> Set<TAll>(Func<T[], TAll> collect)
        where TAll : IEnumerable<T> => Many(collect, isOrdered: false);

    private Composed<TAll> Map<TAll>(Func<Dictionary<string, T>, TAll> collect, bool isOrdered = false)
        where TAll : IReadOnlyDictionary<string, T> => new(
            random => collect(new() { ["zoe"] = Make(random), ["Ann"] = Make(random) }),
            all => Join(all.Select(one => one.Key + Show(one.Value)), isOrdered) + all.ContainsKey("ZOE"),
            IsStorable);

    private static string Join(IEnumerable<string> items, bool isOrdered) =>
        $"[{string.Join(',', isOrdered ? items : items.Order(StringComparer.Ordinal))}]";
}
