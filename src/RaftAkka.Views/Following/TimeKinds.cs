using System.Collections;
using System.Reflection;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Following;

/// <summary>
/// The events of one call. SQLite drops the <c>Kind</c> of a <see cref="DateTime"/>, so an event would see
/// it only in the rows that its own batch has written. When the handler takes another event from this list,
/// the tracked rows therefore lose it too.
/// </summary>
internal sealed class TimeKinds : IReadOnlyList<EventEnvelope>, IDisposable
{
    private readonly IReadOnlyList<EventEnvelope> _envelopes;
    private readonly ChangeTracker _tracker;
    private readonly Dictionary<IEntityType, Column[]> _columns = [];
    private readonly List<(object Row, Column Column)> _times = [];
    private int _current;
    private int _loops;

    public TimeKinds(IReadOnlyList<EventEnvelope> envelopes, DbContext rows)
    {
        (_envelopes, _tracker) = (envelopes, rows.ChangeTracker);
        foreach (var type in rows.Model.GetEntityTypes())
            if (type.GetProperties().Where(LosesKind).ToArray() is [_, ..] times)
                _columns[type] = Array.ConvertAll(times, time => new Column(time));
        if (_columns.Count > 0) _tracker.Tracked += OnTracked;
    }

    public int Count => _envelopes.Count;

    public EventEnvelope this[int index]
    {
        get
        {
            if (index != _current)
                foreach (var (row, column) in _times) column.DropKind(row);
            _current = index;
            return _envelopes[index];
        }
    }

    public IEnumerator<EventEnvelope> GetEnumerator()
    {
        // A loop within the handler's own loop begins no event.
        var events = _loops++ == 0 ? this : _envelopes;
        try
        {
            for (var index = 0; index < Count; index++) yield return events[index];
        }
        finally
        {
            _loops--;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Dispose() => _tracker.Tracked -= OnTracked;

    // A converter decides the kind of its values itself.
    private static bool LosesKind(IProperty property) =>
        (property.ClrType == typeof(DateTime) || property.ClrType == typeof(DateTime?))
        && !property.IsShadowProperty() && !property.IsIndexerProperty()
        && property.GetTypeMapping().Converter is null;

    private void OnTracked(object? sender, EntityTrackedEventArgs change)
    {
        foreach (var column in _columns.GetValueOrDefault(change.Entry.Metadata, []))
            _times.Add((change.Entry.Entity, column));
    }

    private sealed class Column(IProperty property)
    {
        private readonly IClrPropertyGetter _getter = property.GetGetter();

        // EF Core's own setter would skip the value, because it equals the former one.
        private readonly MemberInfo _member = property.GetMemberInfo(forMaterialization: true, forSet: true);

        public void DropKind(object row)
        {
            if (_getter.GetClrValue(row) is not DateTime { Kind: not DateTimeKind.Unspecified } time) return;

            var loaded = DateTime.SpecifyKind(time, DateTimeKind.Unspecified);
            if (_member is FieldInfo field) field.SetValue(row, loaded);
            else ((PropertyInfo)_member).SetValue(row, loaded);
        }
    }
}
