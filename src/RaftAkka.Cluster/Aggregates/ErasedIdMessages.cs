namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// What happens to a message or a reminder whose recipient is erased, and has stored no event since. It does
/// not apply to what that aggregate has sent to itself or scheduled after its erase.
/// </summary>
public enum ErasedIdMessages
{
    /// <summary>It waits until an operator drops it, or delivers it with a retry.</summary>
    Park,

    /// <summary>It is removed, and its handler does not run.</summary>
    Drop,

    /// <summary>Its handler runs, with the initial state and <see cref="HandlerContext.IsErased"/>.</summary>
    Handle,
}
