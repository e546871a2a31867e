namespace RaftAkka.KeyValue.Data;

/// <summary>
/// The limits of the store. The client reports larger arguments with an <see cref="ArgumentException"/>, and
/// the machine reports them in the result. The limits are part of the format, because they affect the results
/// that servers compute.
/// </summary>
public static class KeyValueLimits
{
    /// <summary>The maximum size of a key, in bytes: 1024. The minimum is 1.</summary>
    public const int KeyBytesMax = 1024;

    /// <summary>
    /// The maximum size of a value, in bytes: 2 MiB. A value may be empty. A compare-and-swap by value
    /// contains two values, for which this limit applies together.
    /// </summary>
    public const int ValueBytesMax = 2 * 1024 * 1024;

    /// <summary>The maximum number of entries in one page of a list: 10,000.</summary>
    public const int PageEntriesMax = 10_000;

    /// <summary>
    /// The maximum size of one page of a list, in bytes: 512 KiB. A larger single entry forms its own page,
    /// so that every page except the last contains an entry.
    /// </summary>
    public const int PageBytesMax = 512 * 1024;

    /// <summary>
    /// The maximum size of a value that a failed compare-and-swap returns, in bytes: 4 KiB. Servers keep the
    /// results of commands until the client has them, so larger values must be read with a get.
    /// </summary>
    public const int ResultValueBytesMax = 4 * 1024;

    /// <summary>
    /// The maximum number of conditions, and of operations in each branch, of a transaction: 128. The longest list of each nested
    /// transaction counts as well.
    /// </summary>
    public const int OperationsMax = 128;

    /// <summary>
    /// The maximum number of entries that a transaction or a range query reads to compare, sort, filter or delete ranges:
    /// 1,000,000. No other request is applied meanwhile.
    /// </summary>
    public const int ScannedEntriesMax = 1_000_000;

    /// <summary>The maximum number of leases in the store: 250,000.</summary>
    public const int LeasesMax = 250_000;

    /// <summary>
    /// The number of keys at which a lease accepts no further ones: 100,000. The transaction that reaches it is applied whole.
    /// </summary>
    public const int LeaseKeysMax = 100_000;

    /// <summary>The maximum size of a lease's key prefix, in bytes: 256.</summary>
    public const int LeasePrefixBytesMax = 256;

    /// <summary>The maximum number of leases that one request renews: 100,000.</summary>
    public const int RenewalsMax = 100_000;

    /// <summary>The minimum time to live of a lease: 100 ms. A lease only outlasts a change of leader with a few seconds.</summary>
    public static TimeSpan TimeToLiveMin => TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum time to live of a lease: 365 days.</summary>
    public static TimeSpan TimeToLiveMax => TimeSpan.FromDays(365);

    internal static bool IsTimeToLive(TimeSpan time) => time >= TimeToLiveMin && time <= TimeToLiveMax;
}
