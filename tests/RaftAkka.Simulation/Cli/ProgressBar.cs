namespace RaftAkka.Simulation.Cli;

/// <summary>Shows the progress of a run, but only at a terminal.</summary>
internal sealed class ProgressBar(TextWriter terminal, bool isShown)
{
    private const int Width = 30;

    public void Show(double done, long seeds)
    {
        if (!isShown) return;
        var filled = (int)(Math.Clamp(done, 0, 1) * Width);
        terminal.Write($"\r[{new string('#', filled)}{new string('.', Width - filled)}] {seeds} seeds");
    }

    /// <summary>Clears the line for the next output.</summary>
    public void Clear()
    {
        if (isShown) terminal.Write("\r\e[K");
    }
}
