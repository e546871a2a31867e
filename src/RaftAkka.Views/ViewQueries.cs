using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views;

/// <summary>Options for the queries of a view.</summary>
public static class ViewQueries
{
    /// <summary>
    /// Lets the queries of a context read the file as it is, without a word with the journal. They may miss
    /// recent writes, and work without a quorum. They still wait for a file that is being built.
    /// </summary>
    /// <returns>Dispose it to let the context's queries wait again.</returns>
    public static IDisposable AllowStaleReads(this DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return QuerySource.AllowStaleReads(context);
    }
}
