using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// An object of RocksDB with a count of references. It is destroyed after it is disposed, its running calls
/// have ended and its children are destroyed, so no order of calls and threads reaches freed memory.
/// </summary>
[SuppressMessage("Interoperability", "CA1419", Justification = "No native function returns this type.")]
internal sealed class RocksHandle : SafeHandle
{
    private readonly Action<nint> _destroy;
    private readonly RocksHandle? _parent;

    /// <param name="pointer">The object.</param>
    /// <param name="destroy">Destroys it, and does not throw.</param>
    /// <param name="parent">An object that must outlive it, and that the caller is using.</param>
    [SuppressMessage("Usage", "CA1816", Justification = "A finalizer could free a span that is still read.")]
    public RocksHandle(nint pointer, Action<nint> destroy, RocksHandle? parent = null)
        : base(0, ownsHandle: true)
    {
        GC.SuppressFinalize(this);
        _ = parent?.Use();
        (handle, _destroy, _parent) = (pointer, destroy, parent);
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>Keeps the object until the result is disposed.</summary>
    /// <exception cref="ObjectDisposedException">The object is destroyed.</exception>
    public Usage Use()
    {
        var isAdded = false;
        DangerousAddRef(ref isAdded);
        return new Usage(this);
    }

    protected override bool ReleaseHandle()
    {
        _destroy(handle);
        _parent?.DangerousRelease();
        return true;
    }

    /// <summary>One reference to an object.</summary>
    public readonly struct Usage(RocksHandle used) : IDisposable
    {
        public nint Pointer => used.handle;

        public void Dispose() => used.DangerousRelease();
    }
}
