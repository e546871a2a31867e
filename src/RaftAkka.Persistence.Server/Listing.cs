using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// Writes the lines of a list. A terminal gets the tab-separated fields as columns below their titles, and a
/// pipe gets each line as it is.
/// </summary>
/// <param name="console">The streams.</param>
/// <param name="titles">Those of the columns; none if the lines are JSON.</param>
internal sealed class Listing(ToolConsole console, params string[] titles)
{
    // A list may be endless, so only so many rows wait to have their columns aligned.
    private const int WaitingMax = 500;

    // One long field must not push all further columns off the screen.
    private const int WidthMax = 48;

    private readonly List<string[]> _waiting = [];
    private readonly int[] _widths = new int[titles.Length];
    private bool _hasTitles;

    /// <summary>Writes all lines, and ends with the last.</summary>
    /// <exception cref="BrokenPipeException">Standard output has no reader any more.</exception>
    public async Task WriteAsync(IAsyncEnumerable<string> lines)
    {
        await using var next = lines.GetAsyncEnumerator();
        while (true)
        {
            // The next line may come much later, as with --follow.
            var step = next.MoveNextAsync();
            if (!step.IsCompletedSuccessfully || _waiting.Count >= WaitingMax) Flush();
            if (!await step) break;

            Add(next.Current);
        }

        Flush();
    }

    private void Add(string line)
    {
        if (console.OutIsTerminal && titles is not [])
        {
            if (!_hasTitles) _waiting.Add(titles);
            _hasTitles = true;
            _waiting.Add(line.Split('\t'));
            return;
        }

        console.Out.WriteLine(line);
        console.RequireReader();
    }

    private void Flush()
    {
        foreach (var row in _waiting)
            for (var at = 0; at < Math.Min(row.Length, _widths.Length); at++)
                _widths[at] = Math.Max(_widths[at], Math.Min(row[at].Length, WidthMax));
        foreach (var row in _waiting)
            console.Out.WriteLine(string.Join(
                "  ", row.Select((field, at) => field.PadRight(_widths.ElementAtOrDefault(at)))).TrimEnd());
        _waiting.Clear();
    }
}
