using System.Buffers;
using System.Buffers.Binary;
using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol.Entries;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Writes and verifies one full backup in a target. Both operations proceed in steps of about 1 MiB, so the
/// caller can pause or cancel between steps. A snapshot file ends with the CRC-32C of all preceding bytes.
/// </summary>
internal sealed class FullBackupFile(ArchivingContext context, FullBackupName name)
{
    private const int StepBytes = 1024 * 1024;
    private const int ChecksumBytes = SnapshotFileBlocks.ChecksumBytes;

    /// <param name="source">The snapshot.</param>
    /// <param name="storedBytes">Its size on the server's disk.</param>
    /// <param name="cancellation">Ends the upload.</param>
    /// <exception cref="DiskException">The snapshot cannot be read, or is damaged.</exception>
    public IEnumerable<long> Upload(
        IOutgoingSnapshot source, long storedBytes, CancellationToken cancellation)
    {
        using var upload = context.Target.BeginLarge(name.Path, storedBytes, cancellation);
        var step = new ArrayBufferWriter<byte>();
        var length = 0L;
        foreach (var _ in source.CopyTo(bytes => step.Write(bytes)))
        {
            if (step.WrittenCount < StepBytes) continue;

            upload.Write(step.WrittenSpan);
            yield return length += step.WrittenCount;
            step.ResetWrittenCount();
        }

        upload.Write(step.WrittenSpan);
        yield return length + step.WrittenCount;
        upload.Commit();
    }

    /// <summary>Reads the object back, and marks it as verified.</summary>
    /// <exception cref="UnusableBackupException">The object was damaged, and is deleted.</exception>
    public IEnumerable<long> Verify()
    {
        foreach (var length in Read(onDamage: Delete)) yield return length;
        context.Target.Put(name.Verified.Path, [], context.Stopping);

        void Delete()
        {
            context.Target.Delete(name.Path, context.Stopping);
            throw new UnusableBackupException($"The object {name} was read back damaged, and deleted.");
        }
    }

    /// <summary>Reads the object, and compares its checksum.</summary>
    public IEnumerable<long> Read(Action onDamage)
    {
        // The last bytes of each read stay in the buffer, because they may be the file's checksum.
        var (buffer, held, checksum, length) = (new byte[StepBytes], 0, 0u, 0L);
        using (var content = context.Target.Open(name.Path, context.Stopping))
        {
            while (content.ReadAtLeast(buffer.AsSpan(held), StepBytes - held, throwOnEndOfStream: false)
                is > 0 and var count)
            {
                length += count;
                var summed = Math.Max(0, held + count - ChecksumBytes);
                checksum = Crc32C.Continue(checksum, buffer.AsSpan(0, summed));
                held += count - summed;
                buffer.AsSpan(summed, held).CopyTo(buffer);
                yield return length;
            }
        }

        if (length < SnapshotFileHeader.FixedBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(buffer) != checksum)
            onDamage();
    }
}
