using Akka.Event;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>Records the lines that an operator reads at the default level.</summary>
internal sealed class OperatorLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    public List<string> Written { get; } = [];

    public override bool IsDebugEnabled => false;

    public override bool IsErrorEnabled => true;

    public override bool IsInfoEnabled => true;

    public override bool IsWarningEnabled => true;

    public string[] With(string text) =>
        [.. Written.Where(line => line.Contains(text, StringComparison.Ordinal))];

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
        Written.Add($"{message}");
}
