using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Following;

/// <summary>
/// SQLite drops the <c>Kind</c> of a <see cref="DateTime"/>, so an event would see it only in the rows that
/// its own batch has written. Between two events of a call, the tracked rows therefore lose it too.
/// </summary>
internal sealed class TimeKinds : IDisposable
{
    private readonly ChangeTracker _tracker;
    private readonly Dictionary<IEntityType, Column[]> _columns = [];
    private readonly List<(object Row, Column Column)> _times = [];

    public TimeKinds(DbContext rows)
    {
        _tracker = rows.ChangeTracker;
        foreach (var type in rows.Model.GetEntityTypes())
            if (type.GetProperties().Where(LosesKind).ToArray() is [_, ..] times)
                _columns[type] = Array.ConvertAll(times, time => new Column(time));
        if (_columns.Count > 0) _tracker.Tracked += OnTracked;
    }

    /// <summary>Call it between two events.</summary>
    public void Drop()
    {
        foreach (var (row, column) in _times) column.DropKind(row);
    }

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
