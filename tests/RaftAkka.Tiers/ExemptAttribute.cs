namespace RaftAkka.Tiers;

/// <summary>
/// Marks code that looks as if it had a need, but whose outcome does not depend on it. An example is an actor
/// system whose timers never fire. The exemption includes all that this code calls.
/// </summary>
/// <param name="needs">The needs that tests with this code do not have to declare.</param>
/// <param name="because">Why no load on the machine can change the outcome.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Constructor | AttributeTargets.Method)]
public sealed class ExemptAttribute(Need needs, string because) : Attribute
{
    public Need Needs { get; } = needs;

    public string Because { get; } = because;
}
