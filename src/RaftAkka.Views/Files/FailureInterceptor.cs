using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RaftAkka.Views.Files;

/// <summary>Hears of each failed command of a context, whether it was synchronous or not.</summary>
internal abstract class FailureInterceptor : DbCommandInterceptor
{
    public abstract void OnFailure(Exception error);

    public sealed override void CommandFailed(DbCommand command, CommandErrorEventData eventData) =>
        OnFailure(eventData.Exception);

    public sealed override Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        OnFailure(eventData.Exception);
        return Task.CompletedTask;
    }
}
