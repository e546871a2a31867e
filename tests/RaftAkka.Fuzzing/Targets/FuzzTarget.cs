namespace RaftAkka.Fuzzing.Targets;

/// <summary>
/// One decoder of bytes from outside. An input passes if the decoder accepts or refuses it in the documented way and
/// allocates in proportion to its length; anything else throws.
/// </summary>
internal abstract class FuzzTarget(string name)
{
    // A decoder may cost this much memory for each byte.
    private const int AllocatedPerByteMax = 200;

    public string Name { get; } = name;

    /// <summary>The memory that any input may cost (exceptions, buffers).</summary>
    protected virtual int AllocatedAlwaysMax => 512 * 1024;

    /// <summary>Well-formed inputs that the fuzzer starts from.</summary>
    public abstract IEnumerable<byte[]> Seeds();

    /// <summary>Runs one input.</summary>
    /// <exception cref="FuzzFailureException">The decoder allocated too much, or does not reproduce what it read.</exception>
    [Exempt(Need.Machine, "It counts only what its own thread allocates, and allows a wide margin.")]
    public void Run(byte[] input)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        Decode(input);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        if (allocated > AllocatedAlwaysMax + ((long)AllocatedPerByteMax * input.Length))
            throw new FuzzFailureException($"{Name} allocated {allocated} bytes for {input.Length} bytes of input");
    }

    protected abstract void Decode(byte[] input);

    protected void SameBytes(ReadOnlySpan<byte> expected, ReadOnlySpan<byte> actual)
    {
        if (!expected.SequenceEqual(actual))
            throw new FuzzFailureException($"{Name}: what was decoded does not encode to the same bytes again");
    }
}

/// <summary>A decoder broke a promise.</summary>
internal sealed class FuzzFailureException(string message) : Exception(message);
