using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// The constrained values of one tracked row. A loaded row may give up its unique texts once, by a change or
/// by its removal. That hides no violation unless another row has taken one of them in the same call.
/// </summary>
internal sealed class ConstrainedRow
{
    private readonly Value[] _values;
    private bool _isAsLoaded;
    private bool _isRemoved;

    public ConstrainedRow(EntityEntry row, bool isLoaded, Dictionary<IProperty, ColumnConstraint> columns)
    {
        (Entity, _isAsLoaded) = (row.Entity, isLoaded);
        _values = [.. columns.Select(column => new Value(row.Property(column.Key), column.Value))];
        Accept();
    }

    public object Entity { get; }

    /// <summary>The unique texts that the call has written.</summary>
    public IEnumerable<string> Taken => _isAsLoaded || _isRemoved ? [] : TextsOf(_values);

    /// <summary>The unique texts that the row had in the file, and no longer has.</summary>
    public IReadOnlyList<string> Freed { get; private set; } = [];

    /// <summary>A property that has changed since its value was accepted; null if none has.</summary>
    public IProperty? Changed
    {
        get
        {
            foreach (var value in _values)
                if (value.HasChanged) return value.Entry.Metadata;
            return null;
        }
    }

    /// <summary>Lets later changes count from the present values.</summary>
    public void Accept()
    {
        foreach (var value in _values) value.Accept();
    }

    /// <summary>Accepts the changes of one event, if they can hide nothing but a taken text.</summary>
    public bool TryChange()
    {
        if (!TryFree(Array.FindAll(_values, value => value.HasChanged))) return false;

        Accept();
        return true;
    }

    /// <summary>The same for its removal.</summary>
    public bool TryRemove() => _isRemoved = Changed is null && TryFree(_values);

    private static IEnumerable<string> TextsOf(Value[] values) =>
        values.Where(value => value.IsUniqueText).Select(value => value.Accepted).OfType<string>();

    private bool TryFree(Value[] values)
    {
        if (!_isAsLoaded || !Array.TrueForAll(values, value => value.IsUniqueText)) return false;

        _isAsLoaded = false;
        Freed = [.. TextsOf(values)];
        return true;
    }

    private sealed class Value(PropertyEntry entry, ColumnConstraint constraint)
    {
        private readonly ValueComparer _comparer = entry.Metadata.GetValueComparer();
        private readonly object _entity = entry.EntityEntry.Entity;

        // Each event reads the values of all rows, and a getter is quicker than the entry.
        private readonly IClrPropertyGetter? _getter =
            entry.Metadata.DeclaringType is IEntityType && !entry.Metadata.IsShadowProperty()
                ? entry.Metadata.GetGetter()
                : null;

        public PropertyEntry Entry => entry;

        public bool IsUniqueText => constraint == ColumnConstraint.UniqueText;

        public object? Accepted { get; private set; }

        public bool HasChanged =>
            Current is var current && !ReferenceEquals(current, Accepted)
            && !_comparer.Equals(current, Accepted);

        private object? Current => _getter is null ? entry.CurrentValue : _getter.GetClrValue(_entity);

        public void Accept() => Accepted = _comparer.Snapshot(Current);
    }
}
