using System.Text;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Output;

/// <summary>
/// The three standard streams. Results go to <see cref="Out"/>, everything else to <see cref="Error"/>. Tests
/// use their own streams.
/// </summary>
internal sealed class ToolConsole(Stream input, Stream output, Stream error)
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    public Stream In { get; } = input;

    public Stream OutBytes { get; } = output;

    public TextWriter Out { get; } = new StreamWriter(output, Utf8) { AutoFlush = true, NewLine = "\n" };

    public TextWriter Error { get; } =
        TextWriter.Synchronized(new StreamWriter(error, Utf8) { AutoFlush = true, NewLine = "\n" });

    public bool InIsTerminal { get; init; }

    public bool OutIsTerminal { get; init; }

    /// <summary>Whether standard error is a terminal that can replace a line.</summary>
    public bool ErrorIsTerminal { get; init; }

    /// <summary>Whether to colour results: only on a terminal, and as https://no-color.org requires.</summary>
    public bool UsesColour { get; init; }

    public Func<bool> OutIsBrokenPipe { get; init; } = () => false;

    /// <summary>The streams of this process.</summary>
    public static ToolConsole OfProcess()
    {
        var isDumb = Environment.GetEnvironmentVariable("TERM") is null or "" or "dumb";
        return new(Console.OpenStandardInput(), Console.OpenStandardOutput(), Console.OpenStandardError())
        {
            InIsTerminal = !Console.IsInputRedirected,
            OutIsTerminal = !Console.IsOutputRedirected,
            OutIsBrokenPipe = BrokenPipe.IsStandardOutput,
            ErrorIsTerminal = !Console.IsErrorRedirected && !isDumb,
            UsesColour = !Console.IsOutputRedirected
                && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
                && !isDumb,
        };
    }

    /// <summary>Commands with long or endless output call this between its parts.</summary>
    /// <exception cref="BrokenPipeException">Standard output has no reader any more.</exception>
    public void RequireReader()
    {
        if (OutIsBrokenPipe()) throw new BrokenPipeException();
    }

    public void Warn(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings) Error.WriteLine($"raftakka: warning: {MessageText.Line(warning)}");
    }

    /// <summary>Writes bytes unchanged.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        OutBytes.Write(bytes);
        OutBytes.Flush();
    }
}
