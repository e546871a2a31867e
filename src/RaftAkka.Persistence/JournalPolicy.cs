using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence;

/// <summary>
/// Makes the <c>keys</c> of <c>raft.tls.access</c> the beginnings of persistence ids. Queries by tag, of all
/// events and of the ids span all ids, so they need a rule without <c>keys</c>. The plugin's servers use it.
/// </summary>
public sealed class JournalPolicy : IKeyPolicy
{
    /// <inheritdoc/>
    public bool IsWithin(ReadOnlySpan<byte> request, ReadOnlySpan<byte> prefix)
    {
        try
        {
            var decoded = JournalCall.Decode(request);
            return prefix.IsEmpty || decoded.Kind == CallKind.Ping || decoded.IsWriteProbe
                || (decoded.Source == Source.Id && decoded.Name.StartsWith(prefix));
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
