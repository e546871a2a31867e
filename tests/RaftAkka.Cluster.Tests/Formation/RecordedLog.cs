using Akka.Event;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>Keeps the warnings and errors of one thread.</summary>
internal sealed class RecordedLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    public List<string> Lines { get; } = [];

    public bool KeepsInfos { get; init; }

    public override bool IsDebugEnabled => false;

    public override bool IsInfoEnabled => KeepsInfos;

    public override bool IsWarningEnabled => true;

    public override bool IsErrorEnabled => true;

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null)
    {
        if (IsEnabled(logLevel)) Lines.Add($"{message}");
    }
}
