using System.Runtime.ExceptionServices;

namespace RaftAkka.Views.Files;

/// <summary>
/// Remembers a failure of a handler's context that another copy would not have. A handler that catches errors
/// to get past a bad event would otherwise also lose rows to a full disk.
/// </summary>
internal sealed class LocalFailures
{
    private Exception? _first;

    public bool HasAny => _first is not null;

    public void OnFailure(Exception error) =>
        _first ??= SqliteText.IsOfThisMachine(error) ? error : null;

    public void ThrowIfAny()
    {
        if (_first is not null) ExceptionDispatchInfo.Throw(_first.GetBaseException());
    }
}
