using Spectre.Console;

namespace RaftAkka.Tool.Output;

/// <summary>Shows the progress of some work.</summary>
/// <param name="text">What happens now.</param>
/// <param name="done">The share that is done, from 0 to 1; null if it is unknown.</param>
internal delegate void ShowProgress(string text, double? done);

/// <summary>Shows progress on standard error: as a bar on a terminal, and otherwise as a line for every change.</summary>
internal static class ProgressDisplay
{
    public static Task<T> RunAsync<T>(ToolConsole console, Func<ShowProgress, Task<T>> work) =>
        console.ErrorIsTerminal ? WithBarAsync(console, work) : work(Lines(console.Error));

    private static Task<T> WithBarAsync<T>(ToolConsole console, Func<ShowProgress, Task<T>> work) => Rendering
        .On(console.Error, console.UsesColour, Console.WindowWidth is > 0 and var width ? width : 80)
        .Progress()
        .AutoClear(true)
        .AutoRefresh(false)   // A thread that draws would count in the CPU time that 'bench' reports.
        .Columns(new ProgressBarColumn { Width = 10 }, new TaskDescriptionColumn { Alignment = Justify.Left })
        .StartAsync(context =>
        {
            var bar = context.AddTask("starting", maxValue: 1);
            return work((text, done) =>
            {
                (bar.Description, bar.IsIndeterminate, bar.Value) = (Markup.Escape(text), done is null, done ?? 0);
                context.Refresh();
            });
        });

    private static ShowProgress Lines(TextWriter output)
    {
        var shown = "";
        return (text, _) =>
        {
            if (text != shown) output.WriteLine(text);
            shown = text;
        };
    }
}
