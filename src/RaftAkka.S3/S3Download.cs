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
    private const int FailuresInARowMax = 3;

    private readonly S3Calls _calls;
    private readonly GetObjectRequest _request;
    private readonly CancellationToken _cancellation;
    private readonly long _length;
    private GetObjectResponse? _response;
    private long _offset;

    // Only an asynchronous read can be cancelled, and that takes no span.
    private byte[] _chunk = new byte[64 * 1024];

    /// <exception cref="BackupTargetException">The object is missing, or the target failed.</exception>
    public S3Download(S3Calls calls, string bucket, string key, CancellationToken cancellation)
    {
        (_calls, _cancellation) = (calls, cancellation);
        _request = new GetObjectRequest { BucketName = bucket, Key = key };
        _response = Request();
        (_length, _request.EtagToMatch) = (_response.ContentLength, _response.ETag);
    }

    private string What => $"read {_request.Key}";

    public override int Read(Span<byte> buffer)
    {
        for (var attempt = 1; ; attempt++)
        {
            var chunk = _chunk.AsMemory(0, Math.Min(_chunk.Length, buffer.Length));
            try
            {
                var body = (_response ??= Request()).ResponseStream;
                var count =
                    _calls.Run(What, (_, token) => body.ReadAsync(chunk, token).AsTask(), _cancellation);
                chunk.Span[..count].CopyTo(buffer);
                _offset += count;
                return count;
            }
            catch (BackupTargetException) when (attempt < FailuresInARowMax && _offset < _length)
            {
                _response?.Dispose();
                _response = null;
                _chunk = new byte[_chunk.Length];   // A read that timed out may still write to the old one.
                _request.ByteRange = new ByteRange(_offset, _length - 1);
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _response?.Dispose();
        base.Dispose(disposing);
    }

    private GetObjectResponse Request() =>
        _calls.Run(What, (s3, token) => s3.GetObjectAsync(_request, token), _cancellation);
}
