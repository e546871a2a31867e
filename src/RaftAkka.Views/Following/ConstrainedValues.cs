using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// SQLite only sees the rows at the end of a call. If one event violates a constraint and a later one mends
/// that, just the instances with both in one batch would get past them. Mending takes a change of a
/// constrained value, or a removal. So a call can stay whole if it only adds such values, or frees unique
/// texts that none of its rows takes.
/// </summary>
internal sealed class ConstrainedValues : IDisposable
{
    private readonly ChangeTracker _tracker;
    private readonly Dictionary<IEntityType, Rules> _rules;
    private readonly List<ConstrainedRow> _watched = [];

    // The rows that the present event has added. It may still set their values.
    private readonly List<(EntityEntry Row, ConstrainedRow? Values)> _added = [];
    private string? _mistake;

    public ConstrainedValues(DbContext rows, IReadOnlyDictionary<TableColumn, ColumnConstraint> columns)
    {
        _tracker = rows.ChangeTracker;
        _rules = rows.Model.GetEntityTypes().ToDictionary(type => type, type => new Rules(type, columns));
        _tracker.Tracked += OnTracked;
        if (columns.Count > 0) _tracker.StateChanged += OnStateChanged;
    }

    /// <summary>Call it between two events, because the next one may bring a former value back.</summary>
    public void AfterOneEvent()
    {
        AcceptAdded();
        CheckAdded();
        CheckChanged(isOneEvent: true);
    }

    /// <summary>The same where several events may have passed, with values that nobody has seen.</summary>
    public void AfterAnyEvents()
    {
        CheckAdded();
        CheckChanged(isOneEvent: false);
    }

    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public void Require()
    {
        // A changed navigation only now changes its foreign key, adds a row, or removes an orphan.
        _added.Clear();
        if (_watched.Count > 0 && _tracker.AutoDetectChangesEnabled) _tracker.DetectChanges();
        AcceptAdded();
        CheckChanged(isOneEvent: false);
        if (_watched.SelectMany(row => row.Taken).Intersect(_watched.SelectMany(row => row.Freed)).Any())
            _mistake ??= "one row takes a unique value that another one gives up";
        if (_mistake is not null) throw new BatchOrderException(_mistake);
    }

    public void Dispose()
    {
        _tracker.Tracked -= OnTracked;
        _tracker.StateChanged -= OnStateChanged;
    }

    private void AcceptAdded()
    {
        foreach (var (_, values) in _added) values?.Accept();
    }

    private void CheckAdded()
    {
        foreach (var (row, _) in _added)
            foreach (var required in _rules[row.Metadata].Required)
                if (row.Property(required).CurrentValue is null)
                    _mistake ??= $"an event adds a {row.Metadata.ShortName()} without its {required.Name}";
        _added.Clear();
    }

    private void CheckChanged(bool isOneEvent)
    {
        if (_mistake is not null) return;

        foreach (var row in _watched)
            if (row.Changed is { } property && !(isOneEvent && row.TryChange()))
                _mistake ??= $"it changes {property.DeclaringType.ShortName()}.{property.Name}, "
                    + "which a unique index or a check constrains";
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs change)
    {
        var row = change.Entry;
        var columns = _rules[row.Metadata].Constrained;
        var values = columns.Count > 0 ? new ConstrainedRow(row, change.FromQuery, columns) : null;
        if (values is not null) _watched.Add(values);
        if (row.State == EntityState.Added) _added.Add((row, values));
        if (row.State == EntityState.Deleted) OnRemoved(row);

        // Update() attaches a row without its former values.
        if (row.State == EntityState.Modified && values is not null)
            _mistake ??= $"it overwrites a {row.Metadata.ShortName()}, which has a unique index or a check";
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change.NewState == EntityState.Deleted
            || change is { OldState: EntityState.Added, NewState: EntityState.Detached })
            OnRemoved(change.Entry);
    }

    private void OnRemoved(EntityEntry row)
    {
        var values = _watched.FindLast(one => ReferenceEquals(one.Entity, row.Entity));
        if (values?.TryRemove() == false || HasConstrainedChildren(row.Metadata, visited: []))
            _mistake ??= $"it removes a {row.Metadata.ShortName()}, which may free a constrained value";
    }

    // SQLite applies the delete rules also to rows that the handler has not loaded.
    private bool HasConstrainedChildren(IEntityType type, HashSet<IEntityType> visited) =>
        visited.Add(type) && type.GetReferencingForeignKeys()
            .SelectMany(key => key.DeclaringEntityType.GetDerivedTypesInclusive())
            .Any(child => _rules[child].Constrained.Count > 0 || HasConstrainedChildren(child, visited));

    private sealed class Rules(IEntityType type, IReadOnlyDictionary<TableColumn, ColumnConstraint> columns)
    {
        // A property with columns in several tables has the strictest of their constraints.
        public Dictionary<IProperty, ColumnConstraint> Constrained { get; } = type.GetFlattenedProperties()
            .SelectMany(property => property.GetTableColumnMappings())
            .Select(one => (one.Property, Column: new TableColumn(one.Column.Table.Name, one.Column.Name)))
            .Where(one => columns.ContainsKey(one.Column))
            .GroupBy(one => one.Property, one => columns[one.Column])
            .ToDictionary(constraints => constraints.Key, constraints => constraints.Max());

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
