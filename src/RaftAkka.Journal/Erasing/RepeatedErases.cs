using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>An erase that was requested after the point in time that is being restored.</summary>
/// <param name="Request">The request, which the journal may have rejected.</param>
/// <param name="Offset">The offset of the id's last erase in a newer backed-up state; 0 if none.</param>
/// <param name="IsGone">
/// Whether that newer state lacks the id. Erasing an id without events may record no offset.
/// </param>
internal sealed record LaterErase(EraseWithRecipients Request, long Offset, bool IsGone);

/// <summary>
/// Repeats the erases that a restore would undo. An erase uses up an offset, which must not be the offset of
/// a lost event. So the erases are stored under the keys <c>r id</c> until <see cref="OnLoss"/>, which runs
/// after the offsets have jumped, and before any client's command.
/// </summary>
internal sealed class RepeatedErases(IStateWriter state, Counters counters, IdTable ids, Erasures erasures)
{
    private static ReadOnlySpan<byte> Prefix => "r"u8;

    /// <summary>Keeps an erase for <see cref="OnLoss"/>, if it took effect.</summary>
    public void Add(LaterErase later)
    {
        var erase = later.Request;
        if (later.Offset <= counters.LastOffset && !(later.IsGone && ids.Find(erase.Id.Span) is not null))
            return;

        using var fields = new Packer();
        fields.Number(erase.IsAggregate ? 1 : 0);
        foreach (var recipient in erase.Recipients) fields.Text(recipient);
        state.Put([.. Prefix, .. erase.Id.Span], fields.Written);
    }

    /// <summary>Erases each id completely, so that no query finds any of its events.</summary>
    public void OnLoss()
    {
        var waiting = new List<(byte[] Key, byte[] Value)>();
        using (var rows = state.Scan(Prefix, "s"u8))
            while (rows.MoveNext()) waiting.Add((rows.Key.ToArray(), rows.Value.ToArray()));

        foreach (var (key, value) in waiting)
        {
            var fields = new Unpacker(value);
            var (isAggregate, recipients) = (fields.Number(1) == 1, new List<string>());
            while (fields.HasMore) recipients.Add(Encoding.UTF8.GetString(fields.Bytes()));

            state.Delete(key);
            erasures.EraseUnconditionally(
                new(key.AsMemory(Prefix.Length), recipients) { IsAggregate = isAggregate });
            while (erasures.Continue() is not Done)
            {
            }
        }
    }
}
