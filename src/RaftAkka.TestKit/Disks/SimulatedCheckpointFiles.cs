using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;

namespace RaftAkka.TestKit.Disks;

/// <summary>
/// Lets the checkpoints of a <see cref="SimulatedEngine"/> travel as files. A simulated disk has no
/// subdirectories, so received files have a prefix.
/// </summary>
internal sealed class SimulatedCheckpointFiles(IDisk disk, SimulatedEngine engine) : ICheckpointFiles
{
    private const string Incoming = "incoming-";

    public IDisk OpenCheckpoint(LogIndex index) => new Folder(disk, prefix: "");

    public IDisk OpenIncoming() => new Folder(disk, Incoming);

    public void VerifyIncoming(LogIndex index) =>
        engine.Load(Incoming + SimulatedEngine.NameOf(index)).Dispose();

    public void AdoptIncoming(LogIndex index) => SimulatedEngine.OnDisk(() =>
    {
        disk.Rename(Incoming + SimulatedEngine.NameOf(index), SimulatedEngine.NameOf(index));
        disk.SyncDirectory();
    });

    public void DiscardIncoming() => SimulatedEngine.OnDisk(() =>
    {
        using var incoming = OpenIncoming();
        var names = incoming.List();
        foreach (var name in names) incoming.Delete(name);
        if (names.Count > 0) incoming.SyncDirectory();
    });

    private sealed class Folder(IDisk disk, string prefix) : IDisk
    {
        public string Location => disk.Location;

        public IReadOnlyList<string> List() =>
        [
            .. from name in disk.List()
               where name.StartsWith(prefix, StringComparison.Ordinal)
               select name[prefix.Length..],
        ];

        public IDiskFile Open(string name) => disk.Open(prefix + name);

        public IDiskFile Create(string name) => disk.Create(prefix + name);

        public void Rename(string from, string to) => disk.Rename(prefix + from, prefix + to);

        public void Delete(string name) => disk.Delete(prefix + name);

        public void SyncDirectory() => disk.SyncDirectory();

        public void Dispose()
        {
        }
    }
}
