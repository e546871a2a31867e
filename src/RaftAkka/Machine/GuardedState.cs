using RaftAkka.Protocol.Engines;

namespace RaftAkka.Machine;

/// <summary>
/// Wraps the state for queries, and reports each disk failure. Otherwise a machine that caught the exception
/// would answer wrongly, or diverge from the other servers.
/// </summary>
internal class GuardedReader(IStateReader state, Action<StorageException> failed)
    : IStateReader, IBatchReader, ISizedRanges
{
    private readonly HashSet<Cursor> _cursors = [];

    /// <summary>Closes leaked cursors, which would pin the engine's memory and old files.</summary>
    public void CloseCursors()
    {
        while (_cursors.Count > 0) _cursors.First().Dispose();
    }

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        try
        {
            return state.Find(key);
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }

    public void FindAll(ReadOnlySpan<byte> keys, Span<byte[]?> values)
    {
        try
        {
            IBatchReader.FindAll(state, keys, values);
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }

    public long EstimateBytes(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        try
        {
            return ISizedRanges.EstimateBytes(state, from, before);
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }

    public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false)
    {
        try
        {
            var cursor = new Cursor(this, state.Scan(from, before, descending));
            _cursors.Add(cursor);
            return cursor;
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }

    protected bool Report(StorageException failure)
    {
        failed(failure);
        return true;
    }

    private sealed class Cursor(GuardedReader guard, IStateCursor cursor) : IStateCursor
    {
        public ReadOnlySpan<byte> Key => cursor.Key;

        public ReadOnlySpan<byte> Value => cursor.Value;

        public bool MoveNext()
        {
            try
            {
                return cursor.MoveNext();
            }
            catch (StorageException e) when (guard.Report(e))
            {
                throw;
            }
        }

        public void Dispose()
        {
            if (guard._cursors.Remove(this)) cursor.Dispose();
        }
    }
}

/// <summary>Wraps a read view, and reports each disk failure.</summary>
internal sealed class GuardedView(IStateView view, Action<StorageException> failed)
    : GuardedReader(view, failed), IStateView
{
    public void Dispose()
    {
        CloseCursors();
        view.Dispose();
    }
}

/// <summary>
/// Wraps the state for commands, and reports each disk failure. It also enforces the size limits of keys and
/// values, so that they are the same for every engine.
/// </summary>
internal sealed class GuardedState(IStateWriter state, Action<StorageException> failed)
    : GuardedReader(state, failed), IStateWriter
{
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.Length is 0 or > IDiskStateMachine.KeyBytesMax)
            throw new ArgumentException(
                $"A key has 1 to {IDiskStateMachine.KeyBytesMax} bytes, not {key.Length}.", nameof(key));
        if (value.Length > IDiskStateMachine.ValueBytesMax)
            throw new ArgumentException(
                $"A value has at most {IDiskStateMachine.ValueBytesMax} bytes, not {value.Length}. Split it.",
                nameof(value));

        try
        {
            state.Put(key, value);
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }

    public void Delete(ReadOnlySpan<byte> key)
    {
        try
        {
            state.Delete(key);
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }

    public void DeleteRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before)
    {
        try
        {
            if (from.SequenceCompareTo(before) < 0) state.DeleteRange(from, before);
        }
        catch (StorageException e) when (Report(e))
        {
            throw;
        }
    }
}
