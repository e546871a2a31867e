using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace RaftAkka.Campaigns.Year.Checking;

/// <summary>
/// A health check that is not healthy. Its description can name several problems, so each of its sentences is
/// judged alone. The texts that it is compared with are whole sentences with the wildcards * and ?.
/// </summary>
internal sealed partial record HealthProblem(string Check, string Status, string Description)
{
    // A healthy check has these, too.
    private static readonly string[] Notices = SentencesOf(
        "This node is a member of the Akka cluster.",
        "The cluster is not at full strength. It can take * more failure*.",
        "* has not answered the leader for * s. Check that it runs, and what it reports itself.",
        "In group *, history * ends at *, so the times of its backups are not in order.",
        "A clock went back by *. A restore to a position, or of latest, needs no clock.");

    /// <summary>Whether the description has all sentences of the text.</summary>
    public bool Names(string text) =>
        SentencesOf(text).All(pattern => SentencesOf(Description).Any(one => Matches(one, [pattern])));

    /// <summary>Whether the check is degraded, and only by problems with these texts.</summary>
    public bool IsExplainedBy(IEnumerable<string> texts)
    {
        var (sentences, causes) = (SentencesOf(Description), SentencesOf(texts));
        return Status == "Degraded"
            && sentences.Any(one => Matches(one, causes))
            && sentences.All(one => Matches(one, [.. causes, .. Notices]));
    }

    public override string ToString() => $"{Check} is {Status}: {Description}";

    private static bool Matches(string sentence, string[] patterns) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, sentence, ignoreCase: false));

    private static string[] SentencesOf(params IEnumerable<string> texts) =>
        [.. texts.SelectMany(text => Gap().Split(text)).Select(one => ServerName().Replace(one, ""))];

    [GeneratedRegex(@"(?<=\.) ")]
    private static partial Regex Gap();

    [GeneratedRegex(@"^The Raft server in \S+: ")]
    private static partial Regex ServerName();
}
