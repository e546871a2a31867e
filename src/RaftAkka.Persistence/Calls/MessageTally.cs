using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>Counts messages, and names the first ones by recipient and key. It keeps no content.</summary>
internal sealed class MessageTally
{
    private readonly List<string> _named = [];

    public int NamedMax { get; init; } = 10;

    public long Count { get; private set; }

    /// <summary>Ignores a reminder that is no message.</summary>
    public void Add(StoredReminder reminder)
    {
        if (MessageKeys.IsMessage(reminder.Key) && ++Count <= NamedMax)
            _named.Add($"'{MessageText.Line(reminder.Key)}' to '{MessageText.Line(reminder.Recipient)}'");
    }

    public override string ToString()
    {
        var others = Count > NamedMax ? $" and {Count - NamedMax} more" : "";
        var noun = Count == 1 ? "message" : "messages";
        return $"{Count} pending {noun}: {string.Join(", ", _named)}{others}";
    }
}
