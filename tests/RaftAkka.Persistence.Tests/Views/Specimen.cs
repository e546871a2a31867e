using Microsoft.EntityFrameworkCore;

namespace RaftAkka.Persistence.Tests.Views;

internal enum Stage { Open, Paid, Closed, Archived }

[Flags]
internal enum Rights { None = 0, Read = 1, Write = 2, Share = 4 }

/// <summary>A row with each type of column. Its values are few, so that they meet, and awkward.</summary>
internal sealed class Specimen
{
    private static readonly DateTime Noon = new(2024, 1, 31, 12, 0, 0, DateTimeKind.Utc);

    public static readonly Dictionary<Type, Array> Values = new Array[]
    {
        (string[])
        [
            "", " ", "a", "A", "acme:1", "Acme:1", "acme:", "acme;", "Özil", "özil", "ÖZ", "ß", "10", "9",
            "a%", "a_c", "abc", "[a]*", "it's", "a\\", "\t a\u00a0", "\n", "abc😀d", "İi",
        ],
        (char[])['a', 'A', 'ö', 'Ö', ' ', '1', '%', '\''],
        (bool[])[false, true],
        (byte[])[0, 1, 2, 200, 255],
        (sbyte[])[-128, -1, 0, 2],
        (short[])[-300, 0, 2, short.MaxValue],
        (ushort[])[0, 2, ushort.MaxValue],
        (int[])[-7, -1, 0, 1, 2, 3, 10, 97, 300, 16_777_217, int.MaxValue],
        (uint[])[0, 2, 7, uint.MaxValue],
        (long[])[-7, 0, 2, 10, (1L << 53) + 1, 1L << 40],
        (ulong[])[0, 2, 10, ulong.MaxValue],
        (Half[])[(Half)0.1, (Half)2, (Half)(-2.5)],
        (float[])[0, 0.1f, 2, -2.5f, 1.1f, 16_777_216],
        (double[])[0, 0.1, 0.5, 2, 2.5, -2.5, 2.675, 1 / 3.0, 1e15],
        (decimal[])[0.0m, 2.0m, 9.5m, 10.0m, 60.0m, 120.0m, -2.5m, -10.25m, 0.1m, 1234567890.123456789m],
        (Guid[])
        [
            Guid.Empty, new("0a1b2c3d-0000-8000-a000-00000000000f"),
            new("f0000000-ffff-4000-8000-0000000000ab"), new("7fffffff-0001-4000-8000-0000000000ab"),
        ],
        (DateTime[])
        [
            Noon, Noon.Date, Noon.AddTicks(1), Noon.AddMilliseconds(570), Noon.AddDays(29),
            Noon.Date.AddTicks(-1), Noon.AddYears(-30).AddSeconds(10),
        ],
        (DateTimeOffset[])
        [
            new(Noon), new DateTimeOffset(Noon).ToOffset(TimeSpan.FromHours(2)), new(Noon.AddHours(1)),
            new DateTimeOffset(Noon).ToOffset(TimeSpan.FromHours(-12.5)), new(Noon.AddTicks(1)),
        ],
        (DateOnly[])[new(2024, 1, 31), new(2024, 2, 29), new(1999, 12, 31)],
        (TimeOnly[])[new(0, 0), new(12, 0), new(12, 0, 0, 570), TimeOnly.MaxValue],
        (TimeSpan[])[new(0), new(1), new(9, 0, 0), new(2, 0, 0, 0), new(10, 0, 0, 0), new(0, 0, -90)],
        (Stage[])[Stage.Open, Stage.Paid, Stage.Closed, Stage.Archived],
        (Rights[])[Rights.None, Rights.Read, Rights.Read | Rights.Write, Rights.Share],
    }.ToDictionary(values => values.GetType().GetElementType()!);

    public int Id { get; set; }
    public string Name { get; set; } = "";
    public string? Note { get; set; }
    public char Letter { get; set; }
    public bool IsOn { get; set; }
    public byte Byte { get; set; }
    public sbyte SByte { get; set; }
    public short Short { get; set; }
    public ushort UShort { get; set; }
    public int Count { get; set; }
    public uint UInt { get; set; }
    public long Long { get; set; }
    public ulong ULong { get; set; }
    public Half Half { get; set; }
    public float Float { get; set; }
    public double Double { get; set; }
    public decimal Price { get; set; }
    public Guid Guid { get; set; }
    public DateTime At { get; set; }
    public DateTimeOffset Zoned { get; set; }
    public DateOnly Day { get; set; }
    public TimeOnly Time { get; set; }
    public TimeSpan Span { get; set; }
    public Stage Stage { get; set; }
    public Rights Rights { get; set; }
    public bool? MaybeOn { get; set; }
    public int? MaybeCount { get; set; }
    public double? MaybeDouble { get; set; }
    public decimal? MaybePrice { get; set; }
    public Guid? MaybeGuid { get; set; }
    public DateTime? MaybeAt { get; set; }
    public DateTimeOffset? MaybeZoned { get; set; }
    public Stage? MaybeStage { get; set; }
    public List<string> Names { get; set; } = [];
    public List<decimal> Prices { get; set; } = [];
    public List<DateTime> Times { get; set; } = [];
    public List<DateTimeOffset> Instants { get; set; } = [];
    public Detail Complex { get; set; } = new();
    public Detail Json { get; set; } = new();

    public static List<Specimen> Draw(Random random, int count)
    {
        var rows = Enumerable.Range(0, count).Select(_ => (Specimen)Draw(random, typeof(Specimen))!).ToList();
        foreach (var (index, row) in rows.Index()) row.Id = index + 1;
        return rows;
    }

    public static object? Draw(Random random, Type type)
    {
        if (Values.TryGetValue(type, out var values)) return values.GetValue(random.Next(values.Length));
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return random.Next(3) == 0 ? null : Draw(random, inner);

        var made = Activator.CreateInstance(type);
        if (made is System.Collections.IList list)
            for (var left = random.Next(4); left > 0; left--)
                list.Add(Draw(random, type.GenericTypeArguments[0]));
        else
            foreach (var property in type.GetProperties())
                if (property.Name != nameof(Note) || random.Next(3) > 0)
                    property.SetValue(made, Draw(random, property.PropertyType));
        return made;
    }

    public static void Map(ModelBuilder model)
    {
        var rows = model.Entity<Specimen>().ToTable("Specimens");
        rows.Property(row => row.Id).ValueGeneratedNever();
        rows.Property(row => row.Stage).HasConversion<string>();
        rows.Property(row => row.MaybeStage).HasConversion<string>();
        rows.Property(row => row.MaybePrice).HasPrecision(18, 2);
        rows.ComplexProperty(row => row.Complex);
        rows.ComplexProperty(row => row.Json).ToJson();
        foreach (var column in (string[])["Name", "Price", "Guid", "At", "Zoned", "Letter", "Stage", "Float"])
            rows.HasIndex(column);
    }

    internal sealed class Detail
    {
        public string Name { get; set; } = "";
        public char Letter { get; set; }
        public bool IsOn { get; set; }
        public long Long { get; set; }
        public float Float { get; set; }
        public double Double { get; set; }
        public decimal Price { get; set; }
        public Guid Guid { get; set; }
        public DateTime At { get; set; }
        public DateTimeOffset Zoned { get; set; }
        public DateOnly Day { get; set; }
        public TimeOnly Time { get; set; }
        public TimeSpan Span { get; set; }
        public Rights Rights { get; set; }
    }
}
