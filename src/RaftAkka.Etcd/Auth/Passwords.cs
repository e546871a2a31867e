using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Grpc.Core;
using Bcrypt = BCrypt.Net.BCrypt;

namespace RaftAkka.Etcd.Auth;

/// <summary>
/// Hashes passwords with bcrypt, one at a time and outside the thread pool. A wrong password delays the next
/// logins from its own host, and no others, so it locks nobody out. Thread-safe.
/// </summary>
/// <param name="penalty">Waits for the time by which a wrong password delays the next login.</param>
internal sealed partial class Passwords(Func<Task> penalty)
{
    public static readonly TimeSpan Penalty = TimeSpan.FromMilliseconds(250);

    private const int Cost = 10;   // As in etcd.
    private const int BytesMax = 72;

    // A name without a password takes as long as one with it.
    private static readonly string NoHash = $"$2a${Cost}${new string('.', 53)}";

    private readonly LoginQueues _queues = new();
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);

    // A signature of each user's last right password and its hash. Go's client logs in for every stream.
    private readonly ConcurrentDictionary<string, byte[]> _verified = new();

    public static bool IsHash(string text) => HashForm().IsMatch(text);

    /// <summary>The hash to store for a request, which may bring its own in Base64.</summary>
    public async Task<string> HashAsync(string password, string hashed)
    {
        if (Encoding.UTF8.GetByteCount(password) > BytesMax)
            throw new RpcException(new(StatusCode.Unknown, "bcrypt: password length exceeds 72 bytes"));
        if (password.Length > 0 || hashed.Length == 0)
            return await RunAsync(() => Bcrypt.HashPassword(password, Cost));

        var bytes = new byte[NoHash.Length];
        return Convert.TryFromBase64String(hashed, bytes, out _)
            && Encoding.ASCII.GetString(bytes) is var hash && IsHash(hash)
            ? hash
            : throw new RpcException(new(
                StatusCode.InvalidArgument,
                "raftakka: hashedPassword must be a bcrypt hash with a cost of 4 to 15, in Base64."));
    }

    /// <summary>Whether a password has a hash. An empty hash has no password.</summary>
    public async Task<bool> VerifyAsync(
        CallOrigin origin, string name, string password, string hash, CancellationToken stop)
    {
        var signature = HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{hash} {password}"));
        var (entered, isRight) = (new List<object>(), false);
        try
        {
            // Nested queues serve hosts, names and connections in turn. Connections that have failed
            // before get their own. Even a known password queues, or a guess would need no hash.
            await EnterAsync(origin);
            await EnterAsync((origin.Host, origin.HasSentWrongPassword, name.GetHashCode()));
            if (_verified.GetValueOrDefault(name)?.SequenceEqual(signature) is true) return isRight = true;

            await EnterAsync((origin.Host, origin.HasSentWrongPassword));
            stop.ThrowIfCancellationRequested();
            isRight = await RunAsync(() => Bcrypt.Verify(password, hash.Length > 0 ? hash : NoHash))
                && hash.Length > 0;
            if (isRight) _verified[name] = signature;
            else origin.HasSentWrongPassword = true;
            return isRight;
        }
        finally
        {
            _ = LeaveAsync(entered, isRight);
        }

        async Task EnterAsync(object key)
        {
            await _queues.EnterAsync(key);
            entered.Add(key);
        }
    }

    [GeneratedRegex(@"^\$2[aby]\$(0[4-9]|1[0-5])\$[./A-Za-z0-9]{53}\z")]
    private static partial Regex HashForm();

    private async Task LeaveAsync(List<object> queues, bool isRight)
    {
        if (!isRight)
        {
            queues.ForEach(_queues.Limit);
            await penalty();
        }

        queues.ForEach(_queues.Leave);
    }

    private async Task<T> RunAsync<T>(Func<T> hashing)
    {
        await _queues.EnterAsync(this);
        try
        {
            return await Task.Factory.StartNew(
                hashing, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            _queues.Leave(this);
        }
    }
}
