using System.Threading.Channels;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Shell;

/// <summary>
/// Reads lines of standard input on its own thread, because such a read cannot be cancelled. The process can
/// end while the thread still waits.
/// </summary>
internal sealed class LineSource : ILineSource
{
    private readonly Channel<TaskCompletionSource<string?>> _wanted =
        Channel.CreateUnbounded<TaskCompletionSource<string?>>();

    private LineSource(Func<string?> read) =>
        new Thread(() => ReadOnDemand(read)) { IsBackground = true, Name = "shell input" }.Start();

    /// <summary>Shows a prompt and allows line editing on a terminal; reads plain lines otherwise.</summary>
    public static LineSource Of(ToolConsole console, string prompt, LineEditor editor)
    {
        if (!console.InIsTerminal)
        {
            var script = ScriptReader.Open(console.In);
            return new LineSource(() => ScriptReader.ReadLine(script));
        }

        // The editor draws on standard output, and needs the size of the terminal. A serial line has none.
        if (console is { OutIsTerminal: true, ErrorIsTerminal: true } && Console.WindowWidth > prompt.Length)
            return new LineSource(editor.Reader(prompt, new ShellTerminal()));

        return new LineSource(() =>
        {
            console.Out.Write(prompt);
            return Console.ReadLine();
        });
    }

    public Task<string?> NextAsync(CancellationToken stop)
    {
        var line = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _wanted.Writer.TryWrite(line);
        return line.Task.WaitAsync(stop);
    }

    private void ReadOnDemand(Func<string?> read)
    {
        foreach (var line in _wanted.Reader.ReadAllAsync().ToBlockingEnumerable())
        {
            try
            {
                line.SetResult(read());
            }
            catch (Exception broken)
            {
                line.SetException(broken);
            }
        }
    }
}
