using System.Text;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// Writes the tab-separated lines of a list, on a terminal below their titles. The lines keep their tabs
/// there too, because a script can have a terminal, as with <c>ssh -t</c>.
/// </summary>
/// <param name="console">The streams.</param>
/// <param name="titles">Those of the columns; none if the lines are JSON.</param>
internal sealed class Listing(ToolConsole console, params string[] titles)
{
    private const int TabWidth = 8;

    /// <summary>Writes all lines, and ends with the last.</summary>
    /// <exception cref="BrokenPipeException">Standard output has no reader any more.</exception>
    public async Task WriteAsync(IAsyncEnumerable<string> lines)
    {
        var needsTitles = console.OutIsTerminal && titles is not [];
        await foreach (var line in lines)
        {
            if (needsTitles) console.Out.WriteLine(TitlesAbove(line));
            needsTitles = false;
            console.Out.WriteLine(line);
            console.RequireReader();
        }
    }

    private string TitlesAbove(string line)
    {
        var (text, column) = (new StringBuilder(), 0);
        foreach (var (title, field) in titles.Zip(line.Split('\t')))
        {
            if (column > 0) text.Append(' ', Math.Max(column - text.Length, 1));
            text.Append(title);
            column += ((field.Length / TabWidth) + 1) * TabWidth;
        }

        return text.ToString();
    }
}
