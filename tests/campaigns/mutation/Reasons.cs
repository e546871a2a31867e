using System.Text.RegularExpressions;

namespace RaftAkka.Mutation;

/// <summary>Reads the list of mutants that need no test. Its header describes the format.</summary>
internal static class Reasons
{
    public const string Path = "tests/campaigns/mutation/equivalent.txt";

    /// <summary>For each listed id, whether the mutant is equivalent or only harmless.</summary>
    public static Dictionary<string, MutantFate> Read()
    {
        var fates = new Dictionary<string, MutantFate>();
        var waiting = new List<string>();
        foreach (var line in File.ReadLines(Path).Append(""))
        {
            if (line.Trim() is "" or ['#', ..])
            {
                if (waiting is [.., var id])
                    throw new BadChoiceException($"{Path} gives no reason for {id}: indent one below it");
            }
            else if (!char.IsWhiteSpace(line[0]))
            {
                waiting.Add(line.Split(' ')[0]);
            }
            else
            {
                var hasEffect = Regex.IsMatch(line, @"^\s+\w+ only:");
                var fate = hasEffect ? MutantFate.Harmless : MutantFate.Equivalent;
                foreach (var id in waiting) fates[id] = fate;
                waiting.Clear();
            }
        }
        return fates;
    }
}
