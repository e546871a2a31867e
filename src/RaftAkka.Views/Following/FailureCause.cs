using System.Data.Common;
using System.Net.Sockets;
using Microsoft.Data.Sqlite;
using RaftAkka.Client;
using RaftAkka.Persistence.Handling;
using RaftAkka.Views.Files;
using SQLitePCL;

namespace RaftAkka.Views.Following;

/// <summary>
/// The cause of a failed attempt at an event, which decides whether the event may be skipped.
/// </summary>
internal enum FailureCause
{
    /// <summary>The view's disk has failed, or its handler could not be created. No skip helps.</summary>
    Instance,

    /// <summary>The failure may be transient, so only an operator may skip the event.</summary>
    Unknown,

    /// <summary>The code cannot handle the event.</summary>
    Event,
}

/// <summary>Distinguishes failures caused by an event from transient ones.</summary>
internal static class FailureCauses
{
    /// <param name="failure">The attempt's failure.</param>
    /// <param name="hasDiskFailed">Whether the disk has failed, even if the handler caught that.</param>
    public static FailureCause Of(EventFailure failure, bool hasDiskFailed) =>
        failure is not AttemptFailed || hasDiskFailed || SqliteText.IsOfThisMachine(failure.Error)
            ? FailureCause.Instance
        : MayPass(failure.Error) ? FailureCause.Unknown
        : FailureCause.Event;

    private static bool MayPass(Exception? error) => error switch
    {
        null => false,
        AggregateException several => several.InnerExceptions.Any(MayPass),

        // Not transient, although it is an IOException: a serializer throws it for a truncated event.
        EndOfStreamException => false,
        IOException or UnauthorizedAccessException or OutOfMemoryException or OperationCanceledException
            or SocketException or HttpRequestException or RaftClientException
            or DbException { IsTransient: true } => true,
        SqliteException sqlite =>
            sqlite.SqliteErrorCode is raw.SQLITE_BUSY or raw.SQLITE_LOCKED or raw.SQLITE_READONLY,
        _ => MayPass(error.InnerException),
    };
}
