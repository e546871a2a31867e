namespace RaftAkka.Typed;

/// <summary>
/// Exempts code from the determinism check at startup. Use it for code that never affects a state or a view's
/// row, such as a clock read that decides whether to log a line, or a field that is only a cache.
/// </summary>
/// <remarks>
/// Without it, the start fails if the <c>Apply</c> of an aggregate or a state machine, or the handler of a
/// view, reads a clock or a random number, or if an aggregate or a view's handler changes its own fields. On
/// a method, it also covers all that the method calls. On a view's context, it covers the model's defaults,
/// value generators and seed data.
/// </remarks>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Constructor | AttributeTargets.Method
    | AttributeTargets.Property | AttributeTargets.Field,
    Inherited = false)]
public sealed class AllowNonDeterministicAttribute : Attribute;
