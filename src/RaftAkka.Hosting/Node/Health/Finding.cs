namespace RaftAkka.Hosting.Health;

/// <summary>One entry of the live page's list of problems. Instances send it to each other as JSON.</summary>
/// <param name="Key">Identifies the cause, so that several reports of one cause become one entry.</param>
/// <param name="Title">What is wrong, in a few words.</param>
/// <param name="Text">The facts, and what to do.</param>
internal sealed record Finding(string Key, string Title, string Text)
{
    /// <summary>The instances that have reported it.</summary>
    public IReadOnlyList<string> Instances { get; init; } = [];

    /// <summary>What the page shows on request, such as a stack trace.</summary>
    public string? Details { get; init; }

    /// <summary>The commands that the page offers. The reader chooses one.</summary>
    public IReadOnlyList<FindingCommand> Commands { get; init; } = [];

    /// <summary>The aggregate that the page offers to look up.</summary>
    public AggregateLink? Aggregate { get; init; }
}

/// <summary>A shell command, and what it does.</summary>
internal sealed record FindingCommand(string Effect, string Line);

/// <summary>An aggregate, by the name of its class and its id.</summary>
internal sealed record AggregateLink(string Name, string Id);
