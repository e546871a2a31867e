using Akka.Event;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Etcd.Proto;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;

namespace RaftAkka.Etcd.Calls;

/// <summary>Follows the replicated accounts, and finds the rights of callers. Thread-safe.</summary>
internal sealed class Authenticator : IGuardedMachine, IDisposable
{
    private const string SkipWarning =
        "raft.etcd.skip-auth is on, so this server's etcd endpoint ignores users. Set root's password, and "
        + "restart the server without that setting.";

    // Each call checks for account changes. This timer does so for idle streams.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly EndpointRecords _records;
    private readonly EtcdOptions _options;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Rights> _users = [];
    private readonly Timer _timer;
    private CancellationTokenSource _outdated = new();
    private volatile Accounts _accounts = new();
    private long _version;
    private long? _accountsVersion;

    public Authenticator(EndpointRecords records, EtcdOptions options, LocalGroup server, ILoggingAdapter log)
    {
        (_records, _options) = (records, options);
        server.Guard ??= this;   // An application's machine around the store hides the store's own.
        server.EndpointWarning = options.SkipAuth ? SkipWarning : null;
        if (options.SkipAuth) log.Warning(LogId.SettingDoubtful, "{0}", SkipWarning);
        _timer = new Timer(_ => Update(), null, CheckInterval, CheckInterval);
    }

    /// <summary>The accounts at the last <see cref="Update"/>. Do not change them.</summary>
    public Accounts Accounts => _accounts;

    public IKeyPolicy Policy => KeyValuePolicy.Instance;

    public bool RequiresLogin => _records.Current.RequiresLogin;

    public string LoginRefusal => RecordTable.LoginRefusal;

    /// <summary>The clock for token expiry, in Unix seconds.</summary>
    public static long Now => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    /// <summary>Applies the newest known accounts, and marks all earlier rights as outdated.</summary>
    /// <returns>The version of the records that is now in effect.</returns>
    public long Update()
    {
        var table = _records.Current;
        if (table.Version <= Volatile.Read(ref _version)) return table.Version;

        lock (_gate)
        {
            if (table.Version > _version) Replace(table.Find(AccountChanges.RecordName));
            Volatile.Write(ref _version, Math.Max(_version, table.Version));
            return _version;
        }
    }

    /// <summary>As in etcd, the user comes from the token, or else from the certificate.</summary>
    /// <param name="origin">The connection.</param>
    /// <param name="token">The call's token; null if it has none.</param>
    /// <param name="began">The call's start time, at which the token's age is checked.</param>
    public Rights RightsOf(CallOrigin origin, string? token, long began)
    {
        lock (_gate)
        {
            if (!_accounts.Enabled || _options.SkipAuth) return new Rights(origin.Grant, _outdated.Token);

            var earliest = _options.TokenTtl is { Ticks: > 0 } ttl ? began - (long)ttl.TotalSeconds : 0;
            var name = token is null ? origin.CommonName : LoginTokens.UserOf(token, _accounts, earliest);
            if (name is null)
                return token is not null ? Rights.OfGuest(AuthErrors.InvalidToken)
                    : origin.Grant is null ? Rights.OfGuest(AuthErrors.NoUser)
                    : Rights.OfCertificate(AuthErrors.NoUser);
            if (!_accounts.Users.ContainsKey(name)) return Rights.OfCertificate(EtcdErrors.PermissionDenied);
            if (_users.TryGetValue(name, out var known)) return known;

            return _users[name] = Rights.OfUser(name, _accounts, _outdated.Token);
        }
    }

    public static string TokenOf(string name, Accounts.Types.User user) => LoginTokens.Issue(name, user, Now);

    public void Dispose() => _timer.Dispose();

    private void Replace(StoredRecord? record)
    {
        if (record?.Version == _accountsVersion) return;

        (_accounts, _accountsVersion) = (AccountChanges.Parse(record?.Value), record?.Version);
        _users.Clear();
        _ = Interlocked.Exchange(ref _outdated, new()).CancelAsync();   // Callbacks run outside the lock.
    }
}
