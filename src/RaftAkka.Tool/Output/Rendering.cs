using Spectre.Console;
using Spectre.Console.Rendering;

namespace RaftAkka.Tool.Output;

/// <summary>Sets up Spectre.Console. Its own detection only looks at standard output, so the caller decides about colours.</summary>
internal static class Rendering
{
    public static string ToText(IRenderable content, bool colours)
    {
        using var text = new StringWriter();
        On(text, colours, width: short.MaxValue).Write(content);
        return text.ToString();
    }

    public static IAnsiConsole On(TextWriter output, bool colours, int width)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(output),
            Ansi = AnsiSupport.Yes,
            Interactive = InteractionSupport.Yes,
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
        });
        console.Profile.Capabilities.ColorSystem = colours ? ColorSystem.Standard : ColorSystem.NoColors;
        console.Profile.Width = width;
        return console;
    }
}

/// <summary>What colours mean. The terminal's theme chooses the shades.</summary>
internal static class Colours
{
    public static Color Good => Color.Green;

    public static Color Bad => Color.Maroon;
}
