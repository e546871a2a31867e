namespace RaftAkka.ReleasedPrograms;

/// <summary>A test that is expected not to pass, with a part of its message.</summary>
internal sealed record Difference(Outcome Outcome, string Name, string Message)
{
    public bool Explains(TestResult result) =>
        result.Name == Name
        && result.Outcome == Outcome
        && result.Message.Contains(Message, StringComparison.Ordinal);

    /// <summary>Reads a list of differences. A part without differences has no file.</summary>
    public static IEnumerable<Difference> Read(string file) => File.Exists(file)
        ? File.ReadAllText(file).Split("\n\n").SelectMany(paragraph => Parse(paragraph, file))
        : [];

    private static IEnumerable<Difference> Parse(string paragraph, string file)
    {
        var hasReason = false;
        string? message = null;
        foreach (var line in paragraph.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            switch (line.Split(' ', 2))
            {
                case ["#", not ""]:
                    hasReason = true;
                    break;
                case ["Message", not "" and var text]:
                    message = text;
                    break;
                case [("Failed" or "Unbuilt") and var word, var name] when hasReason && message is not null:
                    yield return new Difference(Enum.Parse<Outcome>(word), name, message);
                    break;
                default:
                    throw new FormatException(
                        $"{file} has an unexpected line: '{line}'. A paragraph has '# REASON', then "
                        + "'Message TEXT', and then 'Failed TEST' or 'Unbuilt TEST'.");
            }
        }
    }
}
