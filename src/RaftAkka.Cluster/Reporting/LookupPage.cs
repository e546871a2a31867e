using RaftAkka.Hosting.Health;

namespace RaftAkka.Cluster.Reporting;

/// <summary>One page of a list about an aggregate. The live page's scripts read it as JSON.</summary>
/// <param name="Entries">At most <see cref="EntriesMax"/>.</param>
/// <param name="Next">The token of the next page; null on the last page.</param>
internal sealed record LookupPage(IReadOnlyList<LookupEntry> Entries, string? Next = null)
{
    public const int EntriesMax = 20;

    /// <summary>A sentence that explains what the list lacks.</summary>
    public string? Note { get; init; }

    /// <summary>Why the list could not be read.</summary>
    public string? Failure { get; init; }

    public static LookupPage OfFailure(string reason) => new([]) { Failure = reason };
}

/// <summary>
/// A state, an event, a message or a reminder. Its texts contain no bidirectional control characters.
/// </summary>
/// <param name="Name">The name of its class.</param>
/// <param name="Facts">A short description, such as its number or its sender.</param>
/// <param name="Content">Its value as JSON, or why that is missing.</param>
internal sealed record LookupEntry(string Name, string Facts, string Content)
{
    /// <summary>When it was stored, or is due.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Each as <c>name: value</c>.</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];

    /// <summary>The sender of an incoming message, or the recipient of an outgoing one.</summary>
    public AggregateLink? Aggregate { get; init; }

    /// <summary>The last error of a message.</summary>
    public string? Error { get; init; }

    /// <summary>What an operator can do with a failing or parked message.</summary>
    public IReadOnlyList<FindingCommand> Commands { get; init; } = [];
}
