namespace Upgrade;

/// <summary>A message that the manual's aggregate does not handle.</summary>
public sealed record Statement(int Year);

/// <summary>A mutable state, which no aggregate may have.</summary>
public sealed class Items
{
    public List<string> Names { get; set; } = [];
}
