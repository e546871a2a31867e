namespace RaftAkka.Tool.Verbs;

/// <summary>The value of <c>--to</c>. The parser of the command line cannot take null for a value.</summary>
/// <param name="Time">The time; null for the latest moment.</param>
internal sealed record RestoreMoment(DateTimeOffset? Time);
