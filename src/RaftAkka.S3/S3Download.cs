using System.Net;
using System.Net.Http.Headers;
using Amazon.S3.Model;
using RaftAkka.Log;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// An object that is being read from S3. The SDK does not retry within a body, and a full backup takes long,
/// so after a failure this asks for the rest of the same object.
/// </summary>
internal sealed class S3Download : ReadOnlyStream
{
    private const int FailuresInARowMax = 5;

    private readonly S3Calls _calls;
    private readonly string _bucket;
    private readonly string _key;
    private readonly CancellationToken _cancellation;
    private readonly string? _version;
    private long? _length;
    private long _offset;
    private GetObjectResponse? _response;

    // Where the response is in the object. That is before the offset if the server has ignored a range.
    private long _responseOffset;

    // Only an asynchronous read can be cancelled, and that takes no span.
    private byte[] _chunk = new byte[64 * 1024];

    /// <exception cref="BackupTargetException">The object is missing, or the target failed.</exception>
    public S3Download(S3Calls calls, string bucket, string key, CancellationToken cancellation)
    {
        (_calls, _bucket, _key, _cancellation) = (calls, bucket, key, cancellation);
        var response = Request(range: null);
        (_version, _length) = (response.ETag, LengthOfObject(response));
        Continue(response);
    }

    private string What => $"read {_key}";

    public override int Read(Span<byte> buffer)
    {
        if (buffer.IsEmpty) return 0;

        // A body without a length ends with its connection, and a cut would look like its end.
        var length = _length ??= RequestLength();
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (_response is null) Continue(Request(new ByteRange(_offset, length - 1)));
                while (_responseOffset < _offset) Receive(_offset - _responseOffset, attempt);

                var count = Receive(buffer.Length, attempt);
                _chunk.AsSpan(0, count).CopyTo(buffer);
                _offset += count;
                return count;
            }
            catch (BackupTargetException) when (attempt < FailuresInARowMax && _offset < length)
            {
                _response?.Dispose();
                _response = null;
                _chunk = new byte[_chunk.Length];   // A read that timed out may still write to the old one.
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _response?.Dispose();
        base.Dispose(disposing);
    }

    private static ContentRangeHeaderValue? RangeOf(GetObjectResponse response) =>
        ContentRangeHeaderValue.TryParse(response.ContentRange, out var range) ? range : null;

    // The SDK reports a missing length as 0.
    private static long? LengthOfObject(GetObjectResponse response) =>
        response.HttpStatusCode == HttpStatusCode.PartialContent ? RangeOf(response)?.Length
        : response.ContentLength > 0 ? response.ContentLength
        : null;

    private GetObjectResponse Request(ByteRange? range) => _calls.Run(
        What,
        (s3, token) => s3.GetObjectAsync(
            new() { BucketName = _bucket, Key = _key, EtagToMatch = _version, ByteRange = range }, token),
        _cancellation);

    private long RequestLength() => _calls.Run(
        What, (s3, token) => s3.GetObjectMetadataAsync(_bucket, _key, token), _cancellation).ContentLength;

    // A server or a proxy may ignore the range, the condition, or both.
    private void Continue(GetObjectResponse response)
    {
        var start = response.HttpStatusCode == HttpStatusCode.PartialContent
            ? RangeOf(response)?.From ?? _length - response.ContentLength
            : 0;
        var isSameObject = (_version is null || response.ETag is null || response.ETag == _version)
            && (LengthOfObject(response) ?? _length) == _length;
        if (isSameObject && start >= 0 && start <= _offset)
        {
            (_response, _responseOffset) = (response, start.Value);
            return;
        }

        response.Dispose();
        throw _calls.Failure(What, isSameObject
            ? $"the server answered with other bytes than those from {_offset} on. Check any proxy."
            : "the object was replaced during the download. Try again.");
    }

    // Fills the start of the chunk.
    private int Receive(long bytesMax, int attempt)
    {
        var chunk = _chunk.AsMemory(0, (int)Math.Min(_chunk.Length, bytesMax));
        var count = _calls.Receive(What, _response!.ResponseStream, chunk, attempt, _cancellation);
        _responseOffset += count;
        return count > 0 || _responseOffset >= _length
            ? count
            : throw _calls.Failure(
                What, $"the answer ended after {_responseOffset} of {_length} bytes. Check the network.");
    }
}
