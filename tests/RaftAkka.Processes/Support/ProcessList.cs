using System.Diagnostics;
using System.Text;

namespace RaftAkka.Processes.Support;

/// <summary>The processes of this machine.</summary>
internal static class ProcessList
{
    /// <summary>The command lines that mention a text. Only Linux has them in <c>/proc</c>.</summary>
    public static IReadOnlyList<string> With(string text)
    {
        var found = new List<string>();
        foreach (var process in Directory.EnumerateDirectories("/proc").Where(IsProcess))
        {
            try
            {
                var line = Encoding.UTF8.GetString(File.ReadAllBytes(Path.Combine(process, "cmdline"))).Replace('\0', ' ');
                if (line.Contains(text, StringComparison.Ordinal)) found.Add(line);
            }
            catch (IOException)
            {
                // It ended between the listing and the reading, so it is not running.
                continue;
            }
        }
        return found;
    }

    /// <summary>The resident memory of a process.</summary>
    public static int ResidentMegabytes(int process)
    {
        using var found = Process.GetProcessById(process);
        return (int)(found.WorkingSet64 / (1024 * 1024));
    }

    private static bool IsProcess(string directory) => Path.GetFileName(directory).All(char.IsAsciiDigit);
}
