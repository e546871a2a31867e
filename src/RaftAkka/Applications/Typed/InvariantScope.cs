using System.Globalization;

namespace RaftAkka.Typed;

/// <summary>
/// Runs replayed code in the invariant culture, so that the culture of an instance or a request changes no
/// state and no row. Work that starts within the scope keeps that culture.
/// </summary>
internal readonly struct InvariantScope(CultureInfo formats, CultureInfo texts) : IDisposable
{
    public static InvariantScope Enter() => Enter(CultureInfo.InvariantCulture);

    /// <summary>
    /// Switches to another culture, for code that must read data in the culture in which it was written.
    /// </summary>
    public static InvariantScope Enter(CultureInfo culture)
    {
        var scope = new InvariantScope(CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);
        Set(culture, culture);
        return scope;
    }

    public void Dispose() => Set(formats, texts);

    // Skips needless changes, because each one allocates an execution context.
    private static void Set(CultureInfo formats, CultureInfo texts)
    {
        if (!ReferenceEquals(CultureInfo.CurrentCulture, formats)) CultureInfo.CurrentCulture = formats;
        if (!ReferenceEquals(CultureInfo.CurrentUICulture, texts)) CultureInfo.CurrentUICulture = texts;
    }
}
