using System.Data.Common;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RaftAkka.Views.Files;

/// <summary>
/// Remembers a failure of a handler's context that another copy would not have. A handler that catches errors
/// to get past a bad event would otherwise also lose rows to a full disk.
/// </summary>
internal sealed class LocalFailures : DbCommandInterceptor
{
    private Exception? _first;

    public void OnFailure(Exception error) => _first ??= SqliteText.IsOfThisMachine(error) ? error : null;

    public void ThrowIfAny()
    {
        if (_first is not null) ExceptionDispatchInfo.Throw(_first.GetBaseException());
    }

    public override void CommandFailed(DbCommand command, CommandErrorEventData eventData) =>
        OnFailure(eventData.Exception);

    public override Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        OnFailure(eventData.Exception);
        return Task.CompletedTask;
    }
}
