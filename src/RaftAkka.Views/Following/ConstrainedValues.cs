using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// SQLite only sees the rows at the end of a call. If one event violates a constraint and a later one mends
/// that, just the instances with both in one batch would get past them. Mending takes a change of a
/// constrained value, or a removal. So a call that only adds such values can stay whole.
/// </summary>
internal sealed class ConstrainedValues : IDisposable
{
    private readonly ChangeTracker _tracker;
    private readonly Dictionary<IEntityType, Rules> _rules;
    private readonly List<Watched> _watched = [];

    // The rows that the present event has added.
    private readonly List<EntityEntry> _added = [];
    private string? _mistake;

    public ConstrainedValues(DbContext rows, IReadOnlySet<TableColumn> columns)
    {
        _tracker = rows.ChangeTracker;
        _rules = rows.Model.GetEntityTypes().ToDictionary(type => type, type => new Rules(type, columns));
        _tracker.Tracked += OnTracked;
        if (columns.Count > 0) _tracker.StateChanged += OnStateChanged;
    }

    /// <summary>Call it between two events, because the next one may bring a former value back.</summary>
    public void Check()
    {
        if (_mistake is not null) return;

        foreach (var row in _added)
            foreach (var required in _rules[row.Metadata].Required)
                if (row.Property(required).CurrentValue is null)
                    _mistake ??= $"an event adds a {row.Metadata.ShortName()} without its {required.Name}";
        _added.Clear();
        CheckWatched();
    }

    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public void Require()
    {
        // A changed navigation only now changes its foreign key, or removes an orphan.
        if (_watched.Count > 0 && _tracker.AutoDetectChangesEnabled) _tracker.DetectChanges();
        CheckWatched();
        if (_mistake is not null) throw new BatchOrderException(_mistake);
    }

    public void Dispose()
    {
        _tracker.Tracked -= OnTracked;
        _tracker.StateChanged -= OnStateChanged;
    }

    private void CheckWatched()
    {
        foreach (var (value, comparer, first) in _watched)
            if (!comparer.Equals(value.CurrentValue, first))
                _mistake ??= $"it changes {value.EntityEntry.Metadata.ShortName()}.{value.Metadata.Name}, "
                    + "which a unique index or a check constrains";
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs change)
    {
        var row = change.Entry;
        var rules = _rules[row.Metadata];
        if (row.State == EntityState.Added) _added.Add(row);
        if (row.State == EntityState.Deleted) OnRemoved(row);

        // Update() attaches a row without its former values.
        if (row.State == EntityState.Modified && rules.Constrained.Length > 0)
            _mistake ??= $"it overwrites a {row.Metadata.ShortName()}, which has a unique index or a check";
        foreach (var property in rules.Constrained)
        {
            var (value, comparer) = (row.Property(property), property.GetValueComparer());
            _watched.Add(new Watched(value, comparer, comparer.Snapshot(value.CurrentValue)));
        }
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change.NewState == EntityState.Deleted
            || change is { OldState: EntityState.Added, NewState: EntityState.Detached })
            OnRemoved(change.Entry);
    }

    private void OnRemoved(EntityEntry row)
    {
        if (ReachesConstraint(row.Metadata, visited: []))
            _mistake ??= $"it removes a {row.Metadata.ShortName()}, which may free a constrained value";
    }

    // SQLite applies the delete rules also to rows that the handler has not loaded.
    private bool ReachesConstraint(IEntityType type, HashSet<IEntityType> visited) =>
        visited.Add(type) && (_rules[type].Constrained.Length > 0 || type.GetReferencingForeignKeys()
            .Any(key => ReachesConstraint(key.DeclaringEntityType, visited)));

    private readonly record struct Watched(PropertyEntry Value, ValueComparer Comparer, object? First);

    private sealed class Rules(IEntityType type, IReadOnlySet<TableColumn> columns)
    {
        public IProperty[] Constrained { get; } =
        [
            .. type.GetFlattenedProperties().Where(property => property.GetTableColumnMappings()
                .Select(mapping => new TableColumn(mapping.Column.Table.Name, mapping.Column.Name))
                .Any(columns.Contains)),
        ];

        // EF Core may fill a foreign key in only when it saves, and SQLite a column with a default.
        public IProperty[] Required { get; } =
        [
            .. type.GetProperties().Where(property =>
                property is { IsNullable: false, ValueGenerated: ValueGenerated.Never }
                && !property.IsForeignKey() && TakesNull(property.ClrType)),
        ];

        private static bool TakesNull(Type value) =>
            !value.IsValueType || Nullable.GetUnderlyingType(value) is not null;
    }
}
