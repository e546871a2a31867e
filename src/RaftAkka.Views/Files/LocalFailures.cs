using System.Runtime.ExceptionServices;

namespace RaftAkka.Views.Files;

/// <summary>
/// Remembers a database error that is specific to this machine, such as a full disk, so that the commit can
/// fail. Otherwise a handler that catches exceptions to get past a bad event would silently lose rows.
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
