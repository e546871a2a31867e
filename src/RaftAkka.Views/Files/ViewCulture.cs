using System.Globalization;

namespace RaftAkka.Views.Files;

/// <summary>
/// The one culture under which a view's handler and all collations of its file run: that of the view's start.
/// Under any other, a handler that parses or formats would write other rows than its author expects.
/// </summary>
internal sealed class ViewCulture
{
    private readonly CultureInfo _formats = CultureInfo.CurrentCulture;
    private readonly CultureInfo _texts = CultureInfo.CurrentUICulture;

    /// <summary>For the fingerprint. Two machines can give one culture different formats.</summary>
    public string Description =>
        string.Create(_formats, $"culture {_formats.Name} {_texts.Name} {-1234.5:N1} {DateTime.UnixEpoch}");

    /// <summary>Sets the culture for the calling work item, and for all work that it starts.</summary>
    public void Enter() => (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (_formats, _texts);

    /// <summary>Lets a query's collation sort as it did for the handler, which wrote the indexes.</summary>
    public Func<T, string, string, int> Pin<T>(Func<T, string, string, int> collation) =>
        (state, left, right) =>
        {
            var ofCaller = CultureInfo.CurrentCulture;
            if (ReferenceEquals(ofCaller, _formats)) return collation(state, left, right);

            CultureInfo.CurrentCulture = _formats;
            try
            {
                return collation(state, left, right);
            }
            finally
            {
                CultureInfo.CurrentCulture = ofCaller;
            }
        };
}
