using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Finds out from the journal that another folder reports with this folder's id, as after a volume was
/// cloned, or a folder of release 0.4.0 was copied.
/// </summary>
internal sealed class SharedIdCheck(ViewPlan plan, ViewFolder folder)
{
    private bool _hasReported;

    // A volume on a new machine looks like its clone, until the original reports again.
    private bool _hasMoved;

    public ViewFolder Folder => folder;

    /// <summary>Gives the folder a new id if it shares its own. Call it before each report.</summary>
    /// <param name="place">The place in that report.</param>
    /// <param name="stop">Ends the wait for the journal.</param>
    public async Task RunAsync(string place, CancellationToken stop)
    {
        if (!folder.IsNew && (!_hasReported || _hasMoved)
            && await FindPlaceAsync(stop).ConfigureAwait(false) is { } known && known != place)
        {
            _hasMoved = !_hasReported && WasAt(known);
            if (_hasMoved) folder.Origin.Record(known);
            else folder.TakeNewId();
        }

        folder.Origin.Record(place);
    }

    public void OnReported() => _hasReported = true;

    // A folder of 0.4.0 has not recorded its places. A container gets a new name, but keeps its paths.
    private bool WasAt(string place) => folder.Origin.HasPlaces
        ? folder.Origin.HasBeenAt(place)
        : !folder.HasFiles || place.EndsWith($":{plan.Folder}", StringComparison.Ordinal);

    private async Task<string?> FindPlaceAsync(CancellationToken stop)
    {
        var id = Encoding.UTF8.GetString(folder.CopyId);
        var listing = await plan.Journal().ListViewsAsync(stop).ConfigureAwait(false);
        return listing.Copies.Find(copy => copy.View == plan.Name && copy.Id == id)?.Report.Place;
    }
}
