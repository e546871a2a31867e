using System.Text;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Connections;

/// <summary>Finds the member of the journal to which the views' folders of this process belong.</summary>
internal static class CopyOwner
{
    /// <param name="stored">The <see cref="CopyId"/> in a folder.</param>
    /// <param name="server">The journal's server in this process; null if there is none.</param>
    /// <returns>The id that the folder should have now.</returns>
    public static byte[] IdFor(byte[] stored, IRaftServer? server)
    {
        var id = new CopyId(Encoding.ASCII.GetString(stored));
        if (server is not HostedGroup { Settings: var settings } group) return BytesOf(id.Beside(null));

        // Nobody can remove an embedded server.
        var address = settings.Members.Single(member => member.Server == settings.Server).Address;
        if (address == EmbeddedAddress.Placeholder) return BytesOf(id.Beside(null));

        // An empty server takes the id of the member at its address, which its settings do not know.
        var members = group.View.Members;
        var own = members.Where(member => Generations.AreOfOneServer(member.Server, settings.Server))
            .Concat(members.Where(member => member.Address == address)).ToList();

        // A removed server that still runs keeps its name, so that no purge begins to wait for it again.
        return own.Count == 0 ? stored : BytesOf(id.Beside(own[0].Server));
    }

    private static byte[] BytesOf(CopyId id) => Encoding.ASCII.GetBytes(id.Value);
}
