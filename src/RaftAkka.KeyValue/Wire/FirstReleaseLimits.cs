using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// Release aed9852 knew fewer requests, and smaller values. It logged the others and refused them, so a
/// replay of its entries must refuse them too.
/// </summary>
internal static class FirstReleaseLimits
{
    private const int ValueBytesMax = 1024 * 1024;

    /// <returns>Why that release refused a command; null if it was within its limits.</returns>
    public static ReplyStatus? RefusalOf(ReadOnlySpan<byte> command)
    {
        if (Request.FeatureLevelOf(command) > 0 || !Request.TryDecode(command, out var request))
            return ReplyStatus.Malformed;

        var wasKnown = request.Kind is RequestKind.Put or RequestKind.Delete or RequestKind.SwapIfValue
            or RequestKind.SwapIfRevision or RequestKind.Get or RequestKind.List;
        var valueBytes = request.ExpectedValue.Length + request.Value.Length;
        return !wasKnown ? ReplyStatus.Malformed
            : request.Key.Length is 0 or > KeyValueLimits.KeyBytesMax ? ReplyStatus.KeyOutOfLimits
            : valueBytes > ValueBytesMax ? ReplyStatus.ValueOutOfLimits
            : null;
    }
}
