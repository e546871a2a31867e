namespace RaftAkka.Cluster.Aggregates;

/// <summary>A command to an aggregate that has no answer. It succeeds, or is refused.</summary>
public interface ICommand;

/// <summary>A command to an aggregate, as <c>record Withdraw(int Amount) : ICommand&lt;int&gt;</c>.</summary>
/// <typeparam name="TAnswer">The type of its answer.</typeparam>
public interface ICommand<TAnswer>;

/// <summary>
/// Marks a member of a command that may have another value in a retry with the same idempotency key, such as
/// a time that the route fills in. The value of the attempt that is stored counts.
/// </summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class MayDifferOnRetryAttribute : Attribute;
