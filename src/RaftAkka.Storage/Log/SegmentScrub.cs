using Akka.Actor;
using RaftAkka.Protocol;

namespace RaftAkka.Log;

/// <summary>
/// Verifies a log's segments beside its writes. The answer to <see cref="ListSegments"/>.
/// </summary>
/// <param name="Disk">The log's directory.</param>
/// <param name="Identity">The log's owner.</param>
/// <param name="Oldest">The number of the first segment.</param>
/// <param name="Active">The number of the last one. All others are sealed.</param>
/// <param name="End">The last one's bytes that no longer change.</param>
internal sealed record SegmentScrub(IDisk Disk, LogIdentity Identity, long Oldest, long Active, int End)
    : INoSerializationVerificationNeeded
{
    /// <summary>
    /// Reads one record with each move, and yields its size. A deleted segment throws, too.
    /// </summary>
    public IEnumerable<int> Read(long number)
    {
        using (var file = Disk.Open(SegmentHeader.NameOf(number))) file.Evict(number == Active ? End : 0);

        var errors = new LogErrors(Identity, Disk.Location);
        using var segment = Segment.Open(Disk, number, Identity, errors);
        var scanner = new SegmentScanner(segment, number == Active ? End : segment.Length);
        for (var offset = SegmentHeader.Bytes; number != Active || offset < End;)
        {
            if (!scanner.TryRead(offset, out var header, out _))
                throw errors.Damaged(
                    segment.Name, offset, "a record is invalid", "It was valid when it was written.");
            if (header.Kind == LogRecords.Seal) break;

            offset += header.RecordBytes;
            yield return header.RecordBytes;
        }

        // Otherwise each pass would bring the whole log into the page cache. Backups still read its end.
        if (number != Active) segment.File.Evict();
    }
}

/// <summary>The scrub asks the log for a <see cref="SegmentScrub"/>.</summary>
internal sealed record ListSegments;

/// <summary>
/// The scrub or a read has failed in a segment, which the log may have deleted meanwhile. The log tells the
/// server with <see cref="SegmentFound"/>, and repeats that each second while the segment is being dropped.
/// </summary>
/// <param name="Number">The segment.</param>
/// <param name="Failure">What the read has found.</param>
/// <param name="Drops">
/// Whether it is going to be dropped, so that the log must continue in another one.
/// </param>
internal sealed record FindSegment(long Number, ReadFailure Failure, bool Drops)
    : INoSerializationVerificationNeeded
{
    /// <summary>Whether the log has sent this to itself.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether a stop waits, so that the log reports at once, even between two repeats.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Whether a read has failed, and not the scrub.</summary>
    public bool IsFromRead { get; init; }
}

/// <summary>A message to the server about the health of its files, from the scrubber or the log.</summary>
internal interface IScrubReport : INoSerializationVerificationNeeded;

/// <summary>
/// The log needs the segment until its base is at <paramref name="Last"/>; null if it is deleted.
/// </summary>
internal sealed record SegmentFound(FindSegment Request, LogIndex? Last) : IScrubReport;
