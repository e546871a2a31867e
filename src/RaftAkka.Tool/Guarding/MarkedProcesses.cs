using System.Globalization;
using System.Text;

namespace RaftAkka.Tool.Guarding;

/// <summary>
/// Finds the processes that have inherited an environment variable, on Linux. The process tree loses a child whose parent has ended, and
/// a process group of its own would cut a command off from the terminal.
/// </summary>
/// <param name="variable">The variable; null for a new one.</param>
internal sealed class MarkedProcesses(string? variable = null)
{
    /// <summary>The variable to set. Its name is unique, so nested commands keep the marks of the outer ones.</summary>
    public string Variable { get; } = variable ?? $"RAFTAKKA_HOLD_{Guid.NewGuid():N}";

    /// <summary>The ids of the marked processes that run now.</summary>
    public int[] Find() => OperatingSystem.IsLinux() ? [.. AllIds().Where(IsMarked)] : [];

    /// <summary>Kills them all. A process can start another one between the search and the signal.</summary>
    public void Kill()
    {
        var seen = new HashSet<int>();
        while (Array.FindAll(Find(), seen.Add) is [_, ..] found)
            foreach (var id in found) ProgramSignals.Send(id, ProgramSignals.Kill);
    }

    private static IEnumerable<int> AllIds()
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var id)) yield return id;
    }

    private bool IsMarked(int id)
    {
        try
        {
            return File.ReadAllBytes($"/proc/{id}/environ").AsSpan().IndexOf(Encoding.ASCII.GetBytes(Variable)) >= 0;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // It has ended, or belongs to another user.
            return false;
        }
    }
}
