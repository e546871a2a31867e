using System.Text.RegularExpressions;

namespace RaftAkka.Campaigns;

/// <summary>Compares a command line with the usage text, so that no mistake starts a long run.</summary>
internal static class UsageCheck
{
    /// <returns>What to print instead of running; null if the command line is valid.</returns>
    public static string? MistakeIn(string[] words, string usage)
    {
        // A form is an indented line: its verb, its arguments, and a description that may continue below.
        var forms = Regex.Matches(usage, @"(?m)^  ([a-z]+(?: [a-z]+)?)((?: \S+)*).*(\n {3,}.*)*")
            .Where(form => words.AsSpan().StartsWith(form.Groups[1].Value.Split(' '))).ToList();
        if (forms.Count == 0) return usage;

        var syntax = string.Concat(forms.Select(form => form.Groups[2].Value));
        var numbers = forms.Max(form => Regex.Count(form.Groups[2].Value, @"\[[A-Z]"));
        var takesValue = Regex.Matches(syntax, @"(--[a-z-]+)( [A-Za-z])?")
            .DistinctBy(option => option.Groups[1].Value)
            .ToDictionary(option => option.Groups[1].Value, option => option.Groups[2].Success);

        var rest = new Queue<string>(words.Skip(forms[0].Groups[1].Value.Split(' ').Length));
        for (; numbers > 0 && rest.TryPeek(out var number) && uint.TryParse(number, out _); numbers--)
            rest.Dequeue();
        while (rest.TryDequeue(out var word))
        {
            var problem = !takesValue.TryGetValue(word, out var needsValue) ? $"Unknown argument '{word}'"
                : needsValue && !rest.TryDequeue(out _) ? $"{word} needs a value"
                : null;
            if (problem is not null) return $"{problem}. Usage:\n{string.Join('\n', forms)}";
        }

        return null;
    }
}
