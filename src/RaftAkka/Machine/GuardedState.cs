using RaftAkka.Protocol.Engines;

namespace RaftAkka.Machine;

/// <summary>
/// The state as a machine gets it. It enforces the limits, so that they do not depend on the engine. And it
/// remembers a failure of the disk: a machine that caught it would differ from the other servers.
/// </summary>
internal sealed class GuardedState(IStateWriter state) : IStateWriter
{
    public StorageException? Failure { get; private set; }

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        try
        {
            return state.Find(key);
        }
        catch (StorageException e) when (Remember(e))
        {
            throw;
        }
    }

    public IStateCursor Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending = false)
    {
        try
        {
            return new Cursor(this, state.Scan(from, before, descending));
        }
        catch (StorageException e) when (Remember(e))
        {
            throw;
        }
    }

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
        catch (StorageException e) when (Remember(e))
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
        catch (StorageException e) when (Remember(e))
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
        catch (StorageException e) when (Remember(e))
        {
            throw;
        }
    }

    private bool Remember(StorageException failure)
    {
        Failure ??= failure;
        return true;
    }

    private sealed class Cursor(GuardedState guard, IStateCursor cursor) : IStateCursor
    {
        public ReadOnlySpan<byte> Key => cursor.Key;

        public ReadOnlySpan<byte> Value => cursor.Value;

        public bool MoveNext()
        {
            try
            {
                return cursor.MoveNext();
            }
            catch (StorageException e) when (guard.Remember(e))
            {
                throw;
            }
        }

        public void Dispose() => cursor.Dispose();
    }
}
