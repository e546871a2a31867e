using System.Diagnostics.CodeAnalysis;
using System.Text;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Handling;

/// <summary>Makes ids and errors safe for the log, and short enough for the journal's status.</summary>
internal static class ProjectionText
{
    // Leaves room for the event's name, the advice and the rest of the sentence in
    // JournalLimits.FailureBytesMax.
    private const int ErrorBytesMax = 800;

    /// <summary>Escapes the text to one line, and truncates it to a size in UTF-8 bytes.</summary>
    public static string Line(string text, int bytesMax)
    {
        var line = new StringBuilder();
        foreach (var rune in MessageText.Line(text).EnumerateRunes())
        {
            bytesMax -= rune.Utf8SequenceLength;
            if (bytesMax < 0) return line.Append('…').ToString();

            line.Append(rune);
        }

        return line.ToString();
    }

    /// <summary>The type and the beginning of the message, without a final period.</summary>
    public static string Of(Exception error) => Shorten(error).TrimEnd('.');

    public static string MessageOf(Exception error) => MessageText.Line(error.Message ?? "");

    /// <summary>
    /// A sentence for the status that all nodes see. Store it with the offset before the failed event.
    /// </summary>
    public static RecordFailure ForStatus(string sentence) => new(Encoding.UTF8.GetBytes(sentence));

    /// <summary>The status of a retry. Programs read it, so it has the form that 0.3.0 stores.</summary>
    public static RecordFailure ForRetry(PendingEvent failed, Exception error) =>
        new(Encoding.UTF8.GetBytes($"{failed}: {Shorten(error)}"));

    /// <summary>Makes a sentence of a worker's status.</summary>
    public static string AsSentence(string status) =>
        status.StartsWith("It ", StringComparison.Ordinal) ? status : $"It retries {status.TrimEnd('.')}.";

    /// <summary>The exception to log, or a substitute if one of its messages needs escaping.</summary>
    public static Exception ForLog(Exception error)
    {
        for (var next = error; next is not null; next = next.InnerException)
            if (MessageOf(next) != next.Message) return new EscapedException(error);
        return error;
    }

    private static string Shorten(Exception error) =>
        Line($"{error.GetType().Name}: {MessageOf(error)}", ErrorBytesMax);

    [SuppressMessage("Design", "CA1064", Justification = "It is only logged, and never thrown.")]
    private sealed class EscapedException(Exception original) : Exception(
        $"{original.GetType()}: {MessageOf(original)}",
        original.InnerException is { } inner ? ForLog(inner) : null)
    {
        public override string? StackTrace => original.StackTrace;
    }
}
