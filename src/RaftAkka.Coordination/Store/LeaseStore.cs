using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Akka.Coordination;
using Akka.Event;
using RaftAkka.KeyValue;
using RaftAkka.Telemetry;

namespace RaftAkka.Coordination.Store;

/// <summary>The part that all leases of an actor system share: the client, the renewals, and the current acquisitions.</summary>
internal sealed class LeaseStore : IAsyncDisposable
{
    public const int PrefixBytesMax = 256;
    private const int NameBytesMax = 512;

    private readonly ConcurrentDictionary<string, Acquisition> _held = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Task, bool> _releases = new();

    public LeaseStore(IKeyValueClient client, string prefix, TimeProvider time, ILoggingAdapter log, string? place = null)
    {
        (Client, Prefix, Time, Log) = (client.WithLeasePrefix(Encoding.UTF8.GetBytes(prefix)), prefix, time, log);
        Keeper = new LeaseKeeper(Client, time);
        Succession = new Succession(Client, prefix, place);
    }

    public IKeyValueClient Client { get; }

    public LeaseKeeper Keeper { get; }

    public Succession Succession { get; }

    public string Prefix { get; }

    public TimeProvider Time { get; }

    public ILoggingAdapter Log { get; }

    public bool IsDisposed { get; private set; }

    /// <summary>Gets the name of each lease that a singleton asks for, and its holder or null.</summary>
    public Action<string, string?>? OnSingletonAttempt { get; set; }

    /// <summary>
    /// The key of a lease: its name, or <c>#</c> and a hash if the name is too long, has no exact UTF-8 form, or looks like a hash. Nodes
    /// of all versions have to agree on it.
    /// </summary>
    public string KeyOf(string name)
    {
        var bytes = Encoding.UTF8.GetBytes(name);
        return bytes.Length <= NameBytesMax && !name.StartsWith('#') && Encoding.UTF8.GetString(bytes) == name
            ? Prefix + name
            : $"{Prefix}#{Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(name.AsSpan())))}";
    }

    /// <summary>The current acquisition of a lease in this actor system; null if there is none.</summary>
    public Acquisition? Find(string name) => _held.GetValueOrDefault(name) is { IsHeld: true } held ? held : null;

    /// <summary>Remembers an acquisition until it ends.</summary>
    public void Add(string name, Acquisition acquisition)
    {
        _held[name] = acquisition;
        acquisition.Ended.Register(() => _held.TryRemove(KeyValuePair.Create(name, acquisition)));
    }

    /// <summary>Logs the failure of a release that its caller does not wait for. The disposal waits for it.</summary>
    public void FinishInBackground(Task release)
    {
        var finished = LogFailureAsync();
        _releases[finished] = true;
        finished.ContinueWith(_ => _releases.TryRemove(finished, out var _), TaskScheduler.Default);

        async Task LogFailureAsync()
        {
            try
            {
                await release.ConfigureAwait(false);
            }
            catch (LeaseException failure)
            {
                Log.Warning(LogId.LeaseNotReleased, "{0}", failure.Message);
            }
        }
    }

    /// <summary>Reports all leases as lost, and releases them. A holder that is not an actor may still be working.</summary>
    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return new ValueTask(Task.WhenAll([Keeper.DisposeAsync().AsTask(), .. _releases.Keys]));
    }
}
