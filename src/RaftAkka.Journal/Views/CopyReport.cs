using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Views;

/// <summary>What one copy of the application tells the journal about its file of a view.</summary>
/// <param name="Place">The copy's machine and folder.</param>
/// <param name="Selection">The encoded <see cref="ViewSelection"/>, which names its hold.</param>
internal sealed record CopyReport(string Place, ReadOnlyMemory<byte> Selection)
{
    public const int BytesMax = 16 * 1024;

    /// <summary>Beyond this number of a view's copies, the longest silent ones share a report.</summary>
    public const int CopiesMax = 1000;

    /// <summary>A copy that runs reports at least this often.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>How long a report shows that its copy runs.</summary>
    public static readonly TimeSpan Lifetime = 2 * Interval;

    /// <summary>A copy that has not reported for this time counts as stopped.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(60);

    /// <summary>The leader's time at the report, in ticks. The servers set it.</summary>
    public long Time { get; init; }

    public long Version { get; init; }

    public bool IsBuilt { get; init; }

    public long Offset { get; init; }

    public long LagTicks { get; init; }

    /// <summary>The last <see cref="ViewMarks.PurgeThrough"/> for which it has cleared its folder.</summary>
    public long PurgedThrough { get; init; }

    /// <summary>Why the copy is stuck; empty if it is not.</summary>
    public string Failure { get; init; } = "";

    /// <exception cref="InvalidDataException">The bytes are no report.</exception>
    public static CopyReport Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return new CopyReport(fields.Text(), fields.Bytes(ViewSelection.BytesMax).ToArray())
        {
            Time = fields.Number(),
            Version = fields.Number(),
            IsBuilt = fields.Number() > 0,
            Offset = fields.Number(),
            LagTicks = fields.Number(),
            PurgedThrough = fields.Number(),
            Failure = fields.Text(),
        };
    }

    public bool IsSilentAt(long ticks) => ticks - Time > SilenceMax.Ticks;

    public byte[] Encode()
    {
        using var fields = new Packer();
        fields.Text(Place).Bytes(Selection.Span).Number(Time).Number(Version).Number(IsBuilt ? 1 : 0);
        return fields.Number(Offset).Number(LagTicks).Number(PurgedThrough).Text(Failure).ToArray();
    }
}
