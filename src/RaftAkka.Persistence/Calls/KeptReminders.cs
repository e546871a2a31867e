using RaftAkka.Settings;

namespace RaftAkka.Persistence.Calls;

/// <summary>Reminders that an erase keeps, because their entity has not told its id.</summary>
internal sealed record KeptReminders(EntityRecipient Entity, IReadOnlyList<string> Keys)
{
    private const int ShownKeysMax = 5;

    public override string ToString()
    {
        var keys = string.Join(", ", Keys.Take(ShownKeysMax).Select(key => $"'{MessageText.Line(key)}'"));
        var others = Keys.Count > ShownKeysMax ? $" and {Keys.Count - ShownKeysMax} more" : "";
        var noun = Keys.Count == 1 ? "reminder" : "reminders";
        return $"the {noun} {keys}{others} of '{MessageText.Line(Entity.ToString())}'";
    }
}
