using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using RaftAkka.Typed.Shapes;
using RaftAkka.Views.Translating;

namespace RaftAkka.Views.Following;

/// <summary>
/// Converts the times in tracked entities to UTC, as reloading them would. So a handler sees the same entity
/// whether or not a batch ended before its event. It also converts before each save, because EF Core detects
/// no change between a local and a UTC time with the same ticks.
/// </summary>
internal sealed class UtcTimes : IDisposable
{
    private static readonly ConditionalWeakTable<ITypeBase, Member[]> Members = [];

    private readonly DbContext _rows;
    private readonly List<(EntityEntry Entry, Member[] Members)> _tracked = [];

    public UtcTimes(DbContext rows)
    {
        _rows = rows;
        rows.ChangeTracker.Tracked += OnTracked;
        rows.SavingChanges += OnSaving;
    }

    /// <summary>Call it between two events.</summary>
    public void Convert()
    {
        foreach (var (entry, members) in _tracked)
            foreach (var member in members) member.ConvertIn(entry);
    }

    public void Dispose()
    {
        _rows.ChangeTracker.Tracked -= OnTracked;
        _rows.SavingChanges -= OnSaving;
    }

    private static Member[] MembersOf(ITypeBase type) => Members.GetOrAdd(type, static owner =>
    [
        .. owner.GetProperties().Where(HasTimes).Select(one => new Member(one, [])),
        .. owner.GetComplexProperties().Where(one => MembersOf(one.ComplexType).Length > 0)
            .Select(one => new Member(one, MembersOf(one.ComplexType))),
    ]);

    // The application's own converter decides the kind of its values.
    private static bool HasTimes(IProperty property) => property.GetElementType() is { } element
        ? element.ClrType.Plain() == typeof(DateTime) && element.GetValueConverter() is null
        : property.GetValueConverter() == StoredForms.Utc;

    private void OnSaving(object? sender, SavingChangesEventArgs save) => Convert();

    private void OnTracked(object? sender, EntityTrackedEventArgs change)
    {
        if (MembersOf(change.Entry.Metadata) is [_, ..] members) _tracked.Add((change.Entry, members));
    }

    /// <param name="property">Holds a time, a complex value, or a list of either.</param>
    /// <param name="parts">The members of the complex value.</param>
    private sealed class Member(IPropertyBase property, Member[] parts)
    {
        // Set the field directly: EF Core's setter would skip the value, because it equals the old one.
        private readonly FieldInfo? _field = property.FieldInfo;
        private readonly object[]? _index = property.IsIndexerProperty() ? [property.Name] : null;
        private readonly bool _isShadow = property.IsShadowProperty();

        public void ConvertIn(EntityEntry row)
        {
            // EF Core forbids a change of a stored row's key. Its column's converter still stores UTC.
            if (property is IProperty column && column.IsKey() && row.State != EntityState.Added) return;

            if (!_isShadow)
            {
                if (Converted(Get(row.Entity)) is { } value) Set(row.Entity, value);
            }
            else if (Converted(row.CurrentValues[property.Name]) is DateTime time)
            {
                row.CurrentValues[property.Name] = time.AddTicks(time.Ticks == 0 ? 1 : -1);
                row.CurrentValues[property.Name] = time;
            }
        }

        private object? Get(object owner) =>
            _field is null ? property.PropertyInfo?.GetValue(owner, _index) : _field.GetValue(owner);

        private void Set(object owner, object value)
        {
            if (_field is not null) _field.SetValue(owner, value);
            else if (property.PropertyInfo is { CanWrite: true } own) own.SetValue(owner, value, _index);
        }

        // These return null if the value needs no replacement.
        private object? Converted(object? value) => value switch
        {
            null or DateTime { Kind: DateTimeKind.Utc } => null,
            DateTime time => StoredForms.AsUtc(time),
            IList { IsReadOnly: false } list => ConvertedList(list),
            IEnumerable times when property is IProperty column => Reloaded(times, column),
            _ => ConvertedParts(value),
        };

        private static object? Reloaded(IEnumerable times, IProperty column) =>
            times.OfType<DateTime>().Any(time => time.Kind != DateTimeKind.Utc)
            && column.GetTypeMapping().Converter is { } json
                ? json.ConvertFromProvider(json.ConvertToProvider(times))
                : null;

        private object? ConvertedList(IList list)
        {
            for (var at = 0; at < list.Count; at++)
                if (Converted(list[at]) is { } value) list[at] = value;
            return null;
        }

        private object? ConvertedParts(object owner)
        {
            object? changed = null;
            foreach (var part in parts)
            {
                if (part.Converted(part.Get(owner)) is not { } value) continue;

                // Copy an immutable value before changing it, because other code may share it, such as
                // through a constant.
                if (part._field is { IsInitOnly: true }) owner = Types.ShallowCopy(owner);
                part.Set(changed = owner, value);
            }

            return changed;
        }
    }
}
