using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Persistence.Headers;

/// <summary>
/// Names with text values that say where an aggregate's event comes from, such as the user. The object is
/// immutable. Its names are case-sensitive, and are listed in ordinal order.
/// </summary>
/// <remarks>
/// <c>ToString</c> shows no header, so none reaches a log by way of a record or a message that has them.
/// </remarks>
[SuppressMessage("Naming", "CA1710", Justification = "Headers is the field's word, as in HttpHeaders.")]
public sealed class EventHeaders : IReadOnlyDictionary<string, string>, IEquatable<EventHeaders>
{
    private static readonly ImmutableSortedDictionary<string, string> None =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal, StringComparer.Ordinal);

    // Typed values store this field if an application's state or answer has headers, so it never changes.
    private readonly ImmutableSortedDictionary<string, string> _all = None;

    /// <summary>Begins without headers. Add them as in <c>new() { ["user"] = "u-17" }</c>.</summary>
    public EventHeaders()
    {
    }

    /// <summary>Begins with a copy of other headers.</summary>
    /// <exception cref="ArgumentException">A name is empty.</exception>
    public EventHeaders(IEnumerable<KeyValuePair<string, string>> headers)
    {
        ArgumentNullException.ThrowIfNull(headers);
        foreach (var (name, value) in headers) this[name] = value;
    }

    /// <summary>No headers.</summary>
    public static EventHeaders Empty { get; } = new();

    /// <inheritdoc/>
    public int Count => _all.Count;

    /// <inheritdoc/>
    public IEnumerable<string> Keys => _all.Keys;

    /// <inheritdoc/>
    public IEnumerable<string> Values => _all.Values;

    /// <summary>A header's value; null if it is missing. Setting null leaves the header out.</summary>
    /// <exception cref="ArgumentException">A header is set with an empty name.</exception>
    public string? this[string name]
    {
        get => _all.GetValueOrDefault(name);
        init
        {
            ArgumentException.ThrowIfNullOrEmpty(name);
            _all = value is null ? _all.Remove(name) : _all.SetItem(name, value);
        }
    }

    string IReadOnlyDictionary<string, string>.this[string key] => _all[key];

    /// <inheritdoc/>
    public bool ContainsKey(string key) => _all.ContainsKey(key);

    /// <inheritdoc/>
    public bool TryGetValue(string key, [MaybeNullWhen(false)] out string value) =>
        _all.TryGetValue(key, out value);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<string, string>> GetEnumerator() => _all.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether both have the same names and values.</summary>
    public bool Equals(EventHeaders? other) =>
        other?.Count == Count && _all.All(header => other[header.Key] == header.Value);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as EventHeaders);

    /// <inheritdoc/>
    public override int GetHashCode() =>
        _all.Aggregate(0, (hash, header) => HashCode.Combine(hash, header.Key, header.Value));
}
