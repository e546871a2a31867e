namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Finds collections in a first state that sort strings by the current culture. They come back exactly, but
/// two servers may sort them differently.
/// </summary>
internal sealed class CultureCheck
{
    private readonly HashSet<Shape> _checked = [];

    public Loss? Find(object? value, Shape shape)
    {
        if (value is null) return null;
        if (shape.Container is { } sorted && sorted.ComparerType == typeof(IComparer<string>)
            && shape.Type.IsOfDotNet() && sorted.ComparerOf(value) is null)
            return new Loss("sorts strings by the server's culture. Create it with StringComparer.Ordinal.");

        return !_checked.Add(shape) ? null : shape.Members
            .Select(member => Find(member.Get(value), member.Shape)?.Under($".{member.Name}"))
            .FirstOrDefault(loss => loss is not null);
    }
}
