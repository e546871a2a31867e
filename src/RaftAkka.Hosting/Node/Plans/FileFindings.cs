using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>The mistakes and warnings about a file, each with its line.</summary>
internal sealed class FileFindings
{
    private readonly List<string> _mistakes = [];
    private readonly List<string> _warnings = [];

    public IReadOnlyList<string> Mistakes => _mistakes;

    public IReadOnlyList<string> Warnings => [.. MessageText.Lines(_warnings)];

    public void Refuse(HoconValue value, string message) => _mistakes.Add(message + HoconTree.Where(value));

    public void Warn(HoconValue value, string message) => _warnings.Add(message + HoconTree.Where(value));
}
