using RaftAkka.Hocon;

namespace RaftAkka.Settings;

/// <summary>
/// A configuration has mistakes, and nothing was started with it. The message names the file and lists up to 20
/// mistakes, each with its key, its value and the correction.
/// </summary>
public sealed class RaftConfigurationException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="source">The name of the configuration, such as a file name.</param>
    /// <param name="mistakes">At least one mistake, each described in one or two sentences.</param>
    public RaftConfigurationException(string source, IReadOnlyList<string> mistakes)
        : base(Describe(source, mistakes)) => Mistakes = [.. mistakes.Select(SecretMask.Apply)];

    /// <summary>The description of each mistake.</summary>
    public IReadOnlyList<string> Mistakes { get; }

    private static string Describe(string source, IReadOnlyList<string> mistakes)
    {
        ArgumentNullException.ThrowIfNull(mistakes);
        var count = mistakes.Count == 1 ? "1 mistake" : $"{mistakes.Count} mistakes";
        var lines = string.Join('\n', MessageText.Lines(mistakes).Select(mistake => $"  {mistake}"));
        return $"{MessageText.Line($"{source}")} has {count}; nothing was started:\n{lines}";
    }
}
