using System.Runtime.InteropServices;

namespace RaftAkka.Tests.Platform;

/// <summary>Records the calls of a fake operating system, and lets chosen ones fail once.</summary>
internal sealed class SystemCallScript
{
    private readonly Dictionary<string, int> _failures = [];

    public List<string> Calls { get; } = [];

    public void Fail(string call, int error) => _failures[call] = error;

    /// <summary>A call of Windows, which returns its error.</summary>
    public int Windows(string call, Func<int> run)
    {
        Calls.Add(call);
        return _failures.Remove(call, out var error) ? error : run();
    }

    /// <summary>A call of Linux or macOS, which sets errno.</summary>
    public int Unix(string call, Func<int> run)
    {
        Calls.Add(call);
        if (!_failures.Remove(call, out var errno)) return run();
        Marshal.SetLastPInvokeError(errno);
        return -1;
    }
}
