using System.Globalization;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Backups;

/// <summary>
/// Names a history: one unbroken log in a backup target, with its full backups. A leader begins a new one
/// when it cannot prove that its log continues the latest: after a restore, a recovery that lost writes, or
/// the compaction of entries that the target lacks.
/// </summary>
/// <param name="Number">One more than the highest number that its first leader found in the target.</param>
/// <param name="Founding">The cluster that writes it.</param>
/// <param name="Term">
/// The term of its first leader. A deposed leader may begin a history with the same number as its successor.
/// </param>
internal readonly record struct HistoryId(int Number, FoundingId Founding, Term Term)
{
    /// <summary>The reverse of <see cref="ToString"/>, with any leading zeros; otherwise null.</summary>
    public static HistoryId? Parse(string text)
    {
        if (text.Split('-') is not [var number, var founding, var term]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var numberValue)
            || !long.TryParse(founding, NumberStyles.AllowHexSpecifier, null, out var foundingValue)
            || !long.TryParse(term, NumberStyles.None, CultureInfo.InvariantCulture, out var termValue))
            return null;

        var id = new HistoryId(numberValue, new FoundingId(foundingValue), new Term(termValue));
        return id.Founding.ToString() == founding ? id : null;
    }

    /// <summary>The name of the history's folder.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Number:D6}-{Founding}-{Term.Value}");
}
