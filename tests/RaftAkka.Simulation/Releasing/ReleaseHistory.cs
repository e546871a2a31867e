using RaftAkka.Simulation.Operating;

namespace RaftAkka.Simulation.Releasing;

/// <summary>
/// Deploys random releases of the library, and checks two promises. A result that was acknowledged before
/// an orderly stop or a digest stands, or all servers refuse by name. And they only refuse a release
/// that changes the rule after a crash or in a restore.
/// </summary>
internal sealed class ReleaseHistory
{
    private readonly ulong _seed;
    private readonly LibrarySite _library;

    // The results that have to stand, and those that no stop or digest has covered yet.
    private readonly Dictionary<string, int> _promised = [];
    private readonly Dictionary<string, int> _recent = [];

    private LibraryRelease _release;
    private int _daysMax = 1;

    public ReleaseHistory(ulong seed)
    {
        _seed = seed;
        _library = new LibrarySite(seed, servers: seed % 3 == 0 ? 1 : 3);
        var form = (seed % 4) switch
        {
            0 => LibraryForm.OwnCodec,
            3 => LibraryForm.Bytes,
            _ => LibraryForm.Typed,
        };
        Start(_release = new LibraryRelease(form, Days: 1));
        RequireService();
        _library.AwaitBackup();
    }

    /// <summary>What has happened, in order.</summary>
    public List<string> Events { get; } = [];

    private DataCenter Center => _library.Center;

    private Dice Dice => Center.Dice;

    public void DeployOnce()
    {
        Lend();

        var next = _release with
        {
            Days = Dice.Chance(0.5) ? ++_daysMax : _release.Days,
            HasNotes = Dice.Chance(0.5),
        };
        var (name, deploy) = Dice.Pick<(string, Action<LibraryRelease>)>(
            [("stop", AfterStop), ("crash", AfterCrash), ("rolling", Roll), ("restore", Restore)]);
        Events.Add($"{name}, {(next.Days == _release.Days ? "same" : "new")} rule");
        deploy(next);
    }

    private void AfterStop(LibraryRelease next)
    {
        using (var client = new LibraryClient(_library.Site))
        {
            // Under load one server may miss the last commands, and only a canonical digest outvotes it.
            if (next.Form == LibraryForm.Typed) client.KeepLending(_recent.Add);
            Center.WaitUpTo(0.1);
            _library.StopInOrder(_library.Machines);
        }

        Center.Wait(0.5);
        Promise();
        Start(next);
        RequireService();
    }

    private void AfterCrash(LibraryRelease next)
    {
        var previous = _release;
        AwaitDigest();
        if (Dice.Chance(0.5)) Lend();
        _library.Crash();
        Start(next);
        if (Serves(mayRefuse: next.Days != previous.Days)) return;

        if (Dice.Chance(0.5)) Accept();
        else Return(previous);
    }

    private void Roll(LibraryRelease next)
    {
        Promise();
        foreach (var machine in _library.Machines)
        {
            _library.StopInOrder(machine);

            // The old release still has the majority, and the upgraded server finds its commands in the log.
            if (_library.Machines is [var first, _, ..] && machine == first)
            {
                Lend();
                AwaitDigest();
            }

            LibrarySite.Start(machine, next);
            RequireService();
        }

        Start(next);
    }

    private void Restore(LibraryRelease next)
    {
        var previous = _release;
        AwaitDigest();
        _library.LoseAllVolumes();
        Start(next);
        if (!Serves(mayRefuse: next.Days != previous.Days)) Return(previous);

        _library.AwaitBackup();
    }

    // The first way out: the release that has decided the commands, an orderly stop, and the upgrade again.
    private void Return(LibraryRelease previous)
    {
        Events.Add("return");
        var next = _release;
        _library.StopInOrder(_library.Machines);
        Start(previous);
        RequireService();
        AfterStop(next);
    }

    private void Accept()
    {
        Events.Add("accept");
        _library.Site.Node = _library.Site.Node with { AcceptReplayThrough = _library.Refusals().Max() };
        _library.StopInOrder(_library.Machines);
        _promised.Clear();
        Start(_release);
        RequireService();
    }

    private void Start(LibraryRelease release)
    {
        _release = release;
        _library.StartAll(release);
    }

    private void Lend()
    {
        var goal = _recent.Count + Dice.Between(1, 4);
        using (var client = new LibraryClient(_library.Site))
        {
            client.KeepLending(_recent.Add);
            Assert.True(Center.Await(() => _recent.Count >= goal, seconds: 10), Describe("no loan is made"));
        }

        // The check of results skips the commands that share a tenth of a second with a snapshot.
        Center.Wait(0.15);
    }

    private void AwaitDigest()
    {
        _library.AwaitDigest();
        Promise();
    }

    private void Promise()
    {
        foreach (var (book, days) in _recent) _promised[book] = days;
        _recent.Clear();
    }

    private void RequireService() => Serves(mayRefuse: false);

    /// <returns>False if all servers refuse by name.</returns>
    private bool Serves(bool mayRefuse)
    {
        // The first answer counts, too: no server may answer from a state that it is about to refuse.
        Dictionary<string, int>? loans = null;
        for (var attempt = 0; loans is null; attempt++)
        {
            Assert.True(attempt < 20, Describe("the servers neither serve nor refuse"));
            using (var client = new LibraryClient(_library.Site))
                loans = client.List(ReadConsistency.Linearizable, seconds: 2);
            if (loans is not null || _library.Refusals().Count < _library.Machines.Count) continue;

            Assert.True(mayRefuse, Describe("the servers refuse without a reason"));
            Assert.All(_library.Machines, machine => Assert.Null(StateOf(machine, seconds: 0.3)));
            return false;
        }

        RequirePromised(loans);
        _library.AwaitDigest();
        _recent.Clear();
        foreach (var machine in _library.Machines) RequirePromised(StateOf(machine, seconds: 5));
        return true;
    }

    private Dictionary<string, int>? StateOf(SiteMachine machine, double seconds)
    {
        using var client = new LibraryClient(_library.Site, [machine.Address]);
        return client.List(ReadConsistency.Stale, seconds);
    }

    private void RequirePromised(Dictionary<string, int>? loans)
    {
        if (loans is null) Assert.Fail(Describe("a server does not serve"));

        foreach (var (book, days) in _promised)
            if (loans.GetValueOrDefault(book) is var found && found != days)
                Assert.Fail(Describe($"{book} was lent for {days} days, and now is for {found}"));
    }

    private string Describe(string failure) =>
        $"Seed {_seed}: after [{string.Join("; ", Events)}], {failure}.";
}
