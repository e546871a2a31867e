using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>
/// Closes the journal to applications from the first command of an import to its last, so that no actor
/// recovers from a part of its history.
/// </summary>
internal sealed class ImportLock(IStateWriter state)
{
    public bool IsHeld { get; private set; } = IsHeldIn(state);

    public static bool IsHeldIn(IStateReader view) => view.Find(Keys.Importing) is not null;

    /// <exception cref="InvalidDataException">An import is unfinished.</exception>
    public static void RequireOpen(IStateReader view)
    {
        if (IsHeldIn(view))
            throw new InvalidDataException(
                "an import into this journal is unfinished, so it has only a part of its events: run the "
                + "import to its end, or start again with empty data directories");
    }

    public void Take()
    {
        if (!IsHeld) state.Put(Keys.Importing, []);
        IsHeld = true;
    }

    public void Release()
    {
        state.Delete(Keys.Importing);
        IsHeld = false;
    }
}
