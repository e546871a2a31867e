namespace RaftAkka.Testing.Network;

/// <summary>
/// One direction of a distant network with about 50 Mbit/s. Like TCP's slow start, it sends one window in
/// each round trip, and begins each burst with a small one. So even a short HTTP body arrives in parts, well
/// after its headers.
/// </summary>
internal static class SlowLink
{
    private const int FirstWindowBytes = 128;
    private const int WindowBytesMax = 128 * 1024;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(20);

    public static async Task CopyAsync(Stream from, Stream to, CancellationToken stop)
    {
        using var roundTrips = new PeriodicTimer(RoundTrip);
        var buffer = new byte[WindowBytesMax];
        var window = FirstWindowBytes;
        while (await from.ReadAsync(buffer.AsMemory(0, window), stop) is > 0 and var count)
        {
            await roundTrips.WaitForNextTickAsync(stop);
            await to.WriteAsync(buffer.AsMemory(0, count), stop);
            window = count == window ? Math.Min(2 * window, WindowBytesMax) : FirstWindowBytes;
        }
    }
}
