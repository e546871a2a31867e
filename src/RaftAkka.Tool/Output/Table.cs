using Spectre.Console;

namespace RaftAkka.Tool.Output;

/// <summary>Rows below a heading, without borders. A row is never wrapped, so that <c>grep</c> and <c>awk</c> can read it.</summary>
internal sealed class Table(params string[] heading)
{
    private readonly Grid _grid = new Grid().AddColumns(heading.Length).AddRow([.. heading.Select(title => new Text(title))]);

    /// <summary>Adds a row; the colour applies to the whole row, if colours are on.</summary>
    public void Add(Color? colour, params string[] cells) => _grid.AddRow([.. cells.Select(cell => new Text(cell, new Style(colour)))]);

    public void Write(TextWriter output, bool colours)
    {
        foreach (var line in Rendering.ToText(_grid, colours).TrimEnd().Split('\n')) output.WriteLine(line.TrimEnd());
    }
}
