namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// A message is a reminder with the key <c>$from/SENDER/POSITION</c>. The journal lists keys in their order,
/// so the first with a sender's prefix is that sender's oldest message.
/// </summary>
internal static class MessageKeys
{
    public const string Prefix = "$from/";

    public static string OfEntity(string sender, long sequenceNr, long count) =>
        $"{Prefix}{Uri.EscapeDataString(sender)}/{sequenceNr:x16}.{count:x16}";

    /// <summary>The letter sorts it after the messages of an entity that it has taken over.</summary>
    public static string OfAggregate(string sender, long revision, int index) =>
        $"{Prefix}{Uri.EscapeDataString(sender)}/r{revision:x16}.{index:x4}";

    public static bool IsMessage(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The same for all messages of one sender. For another reminder, its whole key.</summary>
    public static string PrefixOf(string key) => IsMessage(key) ? key[..(key.LastIndexOf('/') + 1)] : key;
}
