using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views;

/// <summary>Options for the queries of a view.</summary>
public static class ViewQueries
{
    /// <summary>
    /// Lets all later queries of this context read the file as it is, without a word with the journal. They
    /// may miss recent writes, and work without a quorum. They still wait for a file that is being built.
    /// </summary>
    /// <returns>The same context.</returns>
    public static TContext AllowStaleReads<TContext>(this TContext context)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(context);
        QueryInterceptor.AllowStaleReads(context);
        return context;
    }
}
