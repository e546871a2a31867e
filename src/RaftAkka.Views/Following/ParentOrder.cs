using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RaftAkka.Views.Following;

/// <summary>
/// Watches how one call with several events adds parent rows. EF Core saves parents first, so a row that
/// comes before its parent would pass on just those copies that have both in one batch. It also turns the
/// removal and the addition of one key into an update, which skips the delete rules.
/// </summary>
internal sealed class ParentOrder : IDisposable
{
    private readonly ChangeTracker _tracker;
    private readonly Dictionary<IForeignKey, List<Child>> _children = [];
    private readonly Dictionary<IKey, List<PropertyEntry[]>> _removed = [];
    private string? _mistake;

    public ParentOrder(DbContext rows)
    {
        _tracker = rows.ChangeTracker;
        if (!rows.Model.GetEntityTypes().Any(type => type.GetForeignKeys().Any())) return;

        _tracker.Tracking += OnTracking;
        _tracker.StateChanged += OnStateChanged;
    }

    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public void Require()
    {
        if (_mistake is not null) throw new BatchOrderException(_mistake);
    }

    public void Dispose()
    {
        _tracker.Tracking -= OnTracking;
        _tracker.StateChanged -= OnStateChanged;
    }

    private static PropertyEntry[] ValuesOf(EntityEntry row, IReadOnlyList<IProperty> properties) =>
        [.. properties.Select(row.Property)];

    private static bool HasKey(PropertyEntry[] values, object?[] key)
    {
        for (var at = 0; at < key.Length; at++)
            if (!values[at].Metadata.GetKeyValueComparer().Equals(values[at].CurrentValue, key[at]))
                return false;
        return true;
    }

    private static List<TValue> ListOf<TKey, TValue>(Dictionary<TKey, List<TValue>> lists, TKey key)
        where TKey : notnull => lists.TryGetValue(key, out var list) ? list : lists[key] = [];

    // This comes before EF Core connects the row with others.
    private void OnTracking(object? sender, EntityTrackingEventArgs change)
    {
        var row = change.Entry;
        if (change.State == EntityState.Added) CheckParent(row);
        if (change.State == EntityState.Deleted) OnRemoved(row);

        // An owned row only comes with its owner.
        foreach (var reference in row.Metadata.GetForeignKeys().Where(one => !one.IsOwnership))
            ListOf(_children, reference).Add(new Child(row, ValuesOf(row, reference.Properties)));
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        // A row that this call has added leaves the tracker at its removal.
        if (change.NewState == EntityState.Deleted
            || change is { OldState: EntityState.Added, NewState: EntityState.Detached })
            OnRemoved(change.Entry);
        else if (change.OldState == EntityState.Deleted && change.NewState != EntityState.Detached)
            CheckParent(change.Entry);
    }

    private void OnRemoved(EntityEntry row)
    {
        foreach (var key in row.Metadata.GetKeys()) ListOf(_removed, key).Add(ValuesOf(row, key.Properties));
    }

    private void CheckParent(EntityEntry parent)
    {
        foreach (var reference in parent.Metadata.GetReferencingForeignKeys().Where(one => !one.IsOwnership))
        {
            var key = reference.PrincipalKey.Properties
                .Select(property => parent.Property(property).CurrentValue).ToArray();
            if (ListOf(_removed, reference.PrincipalKey).Exists(values => HasKey(values, key)))
                _mistake ??= $"it removes a {parent.Metadata.ShortName()}, and adds one with the same key";
            if (ListOf(_children, reference).Exists(
                    child => HasKey(child.Key, key) && !Brings(child.Row, reference, parent)))
                _mistake ??= $"a {reference.DeclaringEntityType.ShortName()} refers to a "
                    + $"{parent.Metadata.ShortName()} before that is added";
        }
    }

    // EF Core adds the object in a row's navigation with that row, so both are of one event.
    private static bool Brings(EntityEntry child, IForeignKey reference, EntityEntry parent) =>
        reference.DependentToPrincipal is { } navigation && !navigation.IsShadowProperty()
        && ReferenceEquals(navigation.GetGetter().GetClrValue(child.Entity), parent.Entity);

    // No event tells of a changed foreign key, so each new parent looks at the present values.
    private sealed record Child(EntityEntry Row, PropertyEntry[] Key);
}
