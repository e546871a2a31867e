using Akka.Event;

namespace RaftAkka.AkkaInternals;

/// <summary>A template and its values, which every logger of Akka can format.</summary>
internal abstract class LogMessageBase(ILogMessageFormatter formatter, string template, object[] facts)
    : LogMessage(formatter, template)
{
    public override IEnumerable<object> Parameters() => facts;

    public override string Unformatted() => string.Join(", ", facts);

    public override string ToString() => Formatter.Format(Format, facts);
}
