using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Server.Healing;

/// <summary>
/// The id under which a node runs its server, and the parameters of the server's next start. The settings
/// have the first id. The log may have a later generation of that id, and each repair creates the next
/// generation.
/// </summary>
internal sealed class NodeIdentity(
    RaftNodeSettings configured, Func<Task<IReadOnlyList<string>>>? discover, AddressBook? book,
    ServerRules rules)
{
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(10);

    private readonly Queue<TimeSpan> _repairs = [];
    private bool _isIdKnown;
    private FoundDamage? _damage;
    private FoundDamage? _suspicion;
    private DiskId? _newDisk;
    private RaftNodeSettings? _settings;

    public RaftNodeSettings Configured => configured;

    /// <summary>The settings with the present id.</summary>
    public RaftNodeSettings Settings => _settings ?? configured;

    /// <summary>The damage that was found last, in one sentence, and whether it was found twice.</summary>
    public (string? Facts, bool IsProven) Damage => (_suspicion?.Facts, _damage is not null);

    // Ignore a stored address list that lacks this server's address: it came with a cloned directory, and
    // belongs to the original.
    private IReadOnlyList<string> Remembered =>
        book?.Read() is { } addresses && addresses.Contains(configured.OwnAddress) ? addresses : [];

    /// <summary>Call for each start of the server.</summary>
    public ServerStart NextStart(TimeSpan now)
    {
        while (_repairs.TryPeek(out var oldest) && now - oldest > TimeSpan.FromHours(1)) _repairs.Dequeue();
        var newDisk = _newDisk;
        _newDisk = null;
        return new ServerStart
        {
            Discover = discover is null
                ? null
                : async () => [.. await discover().ConfigureAwait(false), .. Remembered],
            AcceptsId = _isIdKnown
                ? null
                : id => configured.HasDerivedId || Generations.IsLater(id, configured.Server),
            Damage = _damage,
            NewDisk = newDisk,
            RejoinsAfter = rules.MustRest(_repairs.Count) ? _repairs.Last() + Rest : TimeSpan.Zero,
        };
    }

    /// <summary>Takes note of a failure that other servers can repair.</summary>
    /// <returns>Whether to start the server again. Otherwise the node has to stop.</returns>
    public bool TryHeal(Exception cause) => rules.DamageOf(cause) is { } found && TryHeal(found);

    /// <inheritdoc cref="TryHeal(Exception)"/>
    public bool TryHeal(FoundDamage found)
    {
        if (!configured.Heals || discover is null) return false;

        var known =
            Remembered.Concat(configured.Servers).Concat(configured.Members.Select(one => one.Address));
        if (!rules.HasPeer(known.Select(Addresses.Canonical), configured.OwnAddress)) return false;

        _damage = rules.IsProven(found, _suspicion) ? found : null;
        _suspicion = found;
        return true;
    }

    /// <summary>Call when the server has started. A readable log clears the suspicion of damage.</summary>
    public void OnReady()
    {
        if (_damage is null) _suspicion = null;
    }

    public void Change(RestartAs restart, TimeSpan now)
    {
        (_isIdKnown, _damage, _suspicion, _newDisk) = (true, null, null, restart.NewDisk);
        if (restart.NewDisk is not null) _repairs.Enqueue(now);
        _settings = configured with
        {
            Server = restart.Id,
            Members = [.. configured.Members.Select(
                member => member.Server == configured.Server ? member with { Server = restart.Id } : member)],
        };
    }

    /// <summary>Maps a server's id to the id that applications' settings use for that server.</summary>
    public ServerId NameOf(ServerId id) => id == Settings.Server ? configured.Server : id.WithoutGeneration();
}
