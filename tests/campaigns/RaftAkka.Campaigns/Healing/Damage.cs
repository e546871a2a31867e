namespace RaftAkka.Campaigns.Healing;

/// <summary>One way to damage the data directory of a stopped server.</summary>
/// <param name="Name">For the report.</param>
/// <param name="IsOfLog">Whether the server must get a new identity, or else must keep its own.</param>
/// <param name="Apply">Damages a directory.</param>
internal sealed record Damage(string Name, bool IsOfLog, Action<string, Random> Apply)
{
    public static readonly Damage[] All =
    [
        new("flipped byte in the log", true, (data, random) => Flip(Fullest(Segments(data)), random)),
        new("deleted snapshots", false, (data, _) => Array.ForEach(StateFiles(data), File.Delete)),
        new("truncated segment", true, (data, random) => Truncate(Fullest(Segments(data)), random)),
        new("deleted segment", true, (data, _) => File.Delete(Segments(data).Max()!)),
        new("flipped bytes in snapshots", false, (data, random) =>
        {
            foreach (var file in StateFiles(data).Where(file => Path.GetExtension(file) is ".raft" or ".sst"))
                Flip(file, random);
        }),
    ];

    // The log may have released older ones that it has not deleted yet.
    private static string[] Segments(string data) =>
        [.. Directory.GetFiles(data, "*.seg").Order().TakeLast(2)];

    private static string[] StateFiles(string data) =>
    [
        .. Directory.GetDirectories(data).Where(below => Path.GetFileName(below) != "set-aside")
            .SelectMany(below => Directory.GetFiles(below, "*", SearchOption.AllDirectories)),
    ];

    private static string Fullest(string[] files) => files.MaxBy(WrittenBytes)!;

    // Segments are preallocated with zeros.
    private static int WrittenBytes(string file) =>
        File.ReadAllBytes(file).AsSpan().LastIndexOfAnyExcept((byte)0);

    // In the first half, because damage at the very end cannot be told from an interrupted write.
    private static int Place(string file, Random random) => random.Next(Math.Max(1, WrittenBytes(file) / 2));

    private static void Flip(string file, Random random)
    {
        var place = Place(file, random);
        using var stream = File.Open(file, FileMode.Open);
        stream.Position = place;
        var flipped = (byte)~stream.ReadByte();
        stream.Position = place;
        stream.WriteByte(flipped);
    }

    private static void Truncate(string file, Random random)
    {
        var place = Place(file, random);
        using var stream = File.Open(file, FileMode.Open);
        stream.SetLength(place);
    }
}
