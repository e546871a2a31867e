using RaftAkka.Log;
using RaftAkka.Targets;

namespace RaftAkka.Testing.Disks;

/// <summary>The points at which a <see cref="MemoryTarget"/> can fail.</summary>
internal enum TargetStep
{
    List,
    Open,
    Begin,
    Write,
    Commit,

    /// <summary>The object is stored, but the answer is lost.</summary>
    Acknowledge,
    Delete,
}

/// <summary>
/// A backup target in memory, which fails where a test says so. Disposing it keeps its objects.
/// </summary>
internal sealed class MemoryTarget : IBackupTarget
{
    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);

    /// <summary>Decides whether a step fails for a name. It may also block, to play a slow target.</summary>
    public Func<TargetStep, string, bool> Fails { get; set; } = (_, _) => false;

    public string Location => "memory";

    /// <summary>The names of all objects, whatever fails.</summary>
    public IReadOnlyList<string> Names
    {
        get
        {
            lock (_objects) return [.. _objects.Keys];
        }
    }

    /// <summary>An object's own bytes, for a test that damages or replaces them.</summary>
    public byte[] this[string name]
    {
        get
        {
            lock (_objects) return _objects[name];
        }

        set
        {
            lock (_objects) _objects[name] = value;
        }
    }

    public IReadOnlyList<TargetObject> List(string folder, CancellationToken cancellation)
    {
        Pass(TargetStep.List, ObjectNames.CheckedFolder(folder), cancellation);
        lock (_objects)
            return [.. _objects.Where(item => item.Key.StartsWith(folder, StringComparison.Ordinal))
                .Select(item => new TargetObject(item.Key))];
    }

    public Stream Open(string name, CancellationToken cancellation)
    {
        Pass(TargetStep.Open, ObjectNames.Checked(name), cancellation);
        lock (_objects)
            return _objects.TryGetValue(name, out var bytes)
                ? new Content(new MemoryStream(bytes, writable: false))
                : throw new BackupTargetException($"The backup target has no {name}.") { IsNotFound = true };
    }

    public IUpload Begin(string name, CancellationToken cancellation)
    {
        Pass(TargetStep.Begin, ObjectNames.Checked(name), cancellation);
        return new Upload(this, name, cancellation);
    }

    public void Delete(string name, CancellationToken cancellation)
    {
        Pass(TargetStep.Delete, ObjectNames.Checked(name), cancellation);
        lock (_objects) _objects.Remove(name);
    }

    // An upload that is not committed leaves nothing here.
    public void DeleteAbandoned(string folder, CancellationToken cancellation) =>
        Pass(TargetStep.Delete, ObjectNames.CheckedFolder(folder), cancellation);

    public void Dispose()
    {
    }

    private void Pass(TargetStep step, string name, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (Fails(step, name)) throw new BackupTargetException($"The backup target failed: {step} {name}.");
    }

    // Cannot seek, like the content of a real target.
    private sealed class Content(Stream bytes) : ReadOnlyStream
    {
        public override int Read(Span<byte> buffer) => bytes.Read(buffer);
    }

    private sealed class Upload(MemoryTarget target, string name, CancellationToken cancellation) : IUpload
    {
        private readonly MemoryStream _bytes = new();

        public void Write(ReadOnlySpan<byte> bytes)
        {
            target.Pass(TargetStep.Write, name, cancellation);
            _bytes.Write(bytes);
        }

        public void Commit()
        {
            target.Pass(TargetStep.Commit, name, cancellation);
            target[name] = _bytes.ToArray();
            target.Pass(TargetStep.Acknowledge, name, cancellation);
        }

        public void Dispose() => _bytes.Dispose();
    }
}
