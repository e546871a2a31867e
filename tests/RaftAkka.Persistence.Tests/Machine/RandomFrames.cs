using System.Text;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// Makes the bytes of random requests of every kind that 0.3.0 knows. It spells the format out by itself,
/// so it does not change with the product. Small ranges make the requests meet each other.
/// </summary>
internal sealed class RandomFrames(int seed)
{
    private const long Id = 0, Tag = 1, All = 2, Ids = 3;

    private readonly Random _random = new(seed);

    /// <summary>The journal's last offset, near which the requests choose their offsets.</summary>
    public long LastOffset { get; set; }

    /// <summary>The time of the log, in ticks.</summary>
    public long Now { get; set; }

    public static byte[] Frame(
        int kind, long source, string name, long[] numbers, byte[]? data = null, byte[]? reminders = null)
    {
        var version = kind is <= 6 or (>= 16 and <= 21) ? 1 : 2;
        return
        [
            (byte)'J', (byte)version, .. Numbers(kind, source), .. Text(name),
            .. Numbers([.. numbers, .. new long[5 - numbers.Length]]),
            .. kind is 9 or 10 ? Field(reminders ?? []) : [], .. data ?? [],
        ];
    }

    public byte[] Command() => _random.Next(24) switch
    {
        < 6 => Write(),
        6 => Frame(2, Id, AnId(), [0, Small(), KnownOffset()]),
        7 => Frame(3, Id, AnId(), [0, Small()]),
        8 => Frame(4, Id, AnId(), [Pick(0, 1), Small(), 0, 0, Small()], new byte[Pick(0, 512 * 1024)]),
        9 or 10 => Frame(5, Id, AnId(), [Pick(0, 0, 1), Small(), KnownOffset(), Small(), Upload()], [7]),
        11 => Frame(6, Id, AnId(), [Pick(0, 2), Small(), Pick(0, 3), Small(), KnownOffset()]),
        12 => Frame(8, Id, AnId(), [Pick(0, 1)]),
        13 or 14 => Frame(10, Id, "", [], reminders: Edits(Pick(0, 1, 1, 2, 3))),
        15 => Frame(11, Id, Queue(), [10, 1000, Small(), Now + Small(), Pick(0, 1)]),
        16 => Frame(32, All, Projection(), [0, Pick(0, 1, 1, 1, 2)], ATag()),
        17 or 18 => Frame(33, All, Projection(), [0, 0, Pick(0, 0, 1), 0, Pick(1, 1, 2)], ATag()),
        19 or 20 or 21 => Frame(34, All, Projection(), [0, Offset(), Pick(0, 0, 1), 0, 1], Effects()),
        22 => Frame(35, All, Projection(), [0, Pick(0, 0, 0, 1)]),
        _ => Frame(Pick(36, 36, 37), All, Projection(), [0, Pick(0, Offset(), long.MaxValue)]),
    };

    public byte[] ImportCommand() => _random.Next(5) switch
    {
        0 => Frame(10, All, "", [], reminders: Edits(4)),
        1 => Frame(13, All, "", [], [.. Text("Pt\u0001pk"), .. Field(Numbers(5, 0, 0, 0, 0))]),
        2 => Frame(7, All, "", [LastOffset, LastOffset + 9, LastOffset, LastOffset + Pick(0, 5)]),
        _ => Frame(
            7, All, "", [Pick(LastOffset, LastOffset, 1), LastOffset + 2],
            [.. Numbers(Pick(0, LastOffset + 1)), .. Text(AnId()), .. Event(Small() + 1)]),
    };

    public byte[] EndOfImport() => Frame(12, All, "", [LastOffset]);

    public byte[] Query() => _random.Next(14) switch
    {
        0 => Frame(Pick(16, 25), Id, AnId(), [Small(), Bound(), KnownOffset()]),
        1 => Frame(Pick(16, 25), Pick(Tag, All, Ids), "t", [Pick(0, Offset()), Bound(), KnownOffset()]),
        2 => Frame(17, Pick(Id, Tag, All, Ids), Pick("a", "t"), [Offset()]),
        3 => Frame(18, Pick(Tag, All), "t", [Small(), Offset()]),
        4 => Frame(19, Id, AnId(), [Pick(0, 2), Bound(), Pick(0, 3), Bound(), Pick(0, 1, 2)]),
        5 => Frame(20, Id, AnId(), [0, Small(), 0, 0, Upload()]),
        6 => Frame(Pick(21, 22), Id, AnId(), []),
        7 => Frame(23, Id, Pick("", "r", "s/"), [Pick(0, 1), Small()], Pick<byte[]>([], [(byte)'r', 0xFF])),
        8 => Frame(24, Id, Queue(), [Small()]),
        9 => Frame(26, Id, Queue(), [], Numbers(Now + 10, Small(), Small(), Small())),
        10 => Frame(27, All, "", [], Pick<byte[]>([], [.. "Ppp"u8])),
        11 => Frame(40, All, Projection(), [0, 0, Pick(0, 1, 1024)]),
        12 => Frame(41, All, Pick("", "p"), [Pick(1, 2), Small()], Pick<byte[]>([], [(byte)'b'])),
        _ => Frame(Pick(42, 43), All, Projection(), [Pick(0, 50), Pick(0, Offset()), Pick(0, 1), 0, 1]),
    };

    private static byte[] Numbers(params long[] numbers)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        Array.ForEach(numbers, writer.Write7BitEncodedInt64);
        return bytes.ToArray();
    }

    private static byte[] Field(byte[] bytes) => [.. Numbers(bytes.Length), .. bytes];

    private static byte[] Text(string text) => Field(Encoding.UTF8.GetBytes(text));

    private byte[] Write()
    {
        var known = Small();
        long[] numbers = [known, Pick(0, 0, known), KnownOffset()];
        byte[] events = [.. Event(known + Pick(1, 1, 0)), .. Pick([], Event(known + 3))];
        return Frame(Pick(1, 1, 9), Id, AnId(), numbers, events, Edits(Pick(0, 1, 2)));
    }

    private byte[] Event(long sequenceNr) =>
        [.. Numbers(sequenceNr), .. Field(Pick([], Text("t"))), .. Field([.. Numbers(1, Now), .. Text("w")])];

    private byte[] Edits(long action) =>
    [
        .. Numbers(action, Pick(0, 5), Pick(2, 9, 9)), .. Text(Pick("r", "s/1", "s/2")), .. Text(AnId()),
        .. Pick(Numbers(0), [1, .. Text(AnId())]), .. Numbers(Pick(1, 2), Pick(3, 4), Pick(0, 7), 0, 0, 3),
        .. Field([1, 0]),
    ];

    private byte[] Effects() => [.. Enumerable.Range(0, _random.Next(4)).SelectMany(_ => Effect())];

    private byte[] Effect()
    {
        var kind = _random.Next(4);
        var value = kind switch
        {
            0 => Event(1),
            1 => Numbers(Small(), 0, 0, Pick(0, 1), Pick(0, 1)),
            2 => [.. Numbers(Offset(), Now), .. Text("skipped")],
            _ => [.. "failed"u8],
        };
        return [.. Numbers(kind), .. Text(AnId()), .. Field(value), .. Numbers(Small())];
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private long Small() => _random.Next(12);

    private long Bound() => Pick(Small(), Offset(), long.MaxValue, long.MaxValue);

    private long Offset() => Math.Max(0, LastOffset + 1 - Small());

    private long KnownOffset() => Pick(0, Small(), LastOffset + 1, LastOffset + 1);

    private long Upload() => Pick(0, 0, Small());

    private string AnId() => Pick("a", "b", "e", "f");

    private byte[] ATag() => Pick<byte[]>([], [], [], [(byte)'t']);

    private string Queue() => Pick("r", "s/");

    private string Projection() => Pick("p", "p", "p", "q");
}
