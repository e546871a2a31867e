namespace RaftAkka.Typed.Shapes;

/// <summary>A part of a value that would not come back. It never contains the application's data.</summary>
/// <param name="reason">What happens to the part, and the cure, as the rest of a sentence.</param>
internal sealed class Loss(string reason)
{
    private const int PathLengthMax = 200;

    private string _path = "";

    public static Loss OfType(Type type) => new(type == typeof(object)
        ? "is of type object, so its real type would be lost. Declare the real type, a JsonElement, or an "
            + "abstract record with a subtype for each kind of value."
        : $"has the type {type.Display()}, which cannot be stored. Keep plain data in its place, give it a "
            + "JsonConverter, or mark it with [JsonIgnore] if it is not part of the value.");

    public static Loss OfSubtype(Type declared, Type actual) => new(
        $"is a {actual.Display()}, which is no known subtype of {declared.Display()}. Declare "
        + "the member with its real type, put the subtype into the assembly of its base, or "
        + "name it with [JsonDerivedType].");

    public static Loss OfView(Type actual) => new(
        $"is a {actual.Display()}, which may compute its items from other data. Store a list (ToList), or "
        + "use a computed property.");

    public static Loss OfViewSource() => new(
        "is also used by a LINQ query or view in the state. Store a list (ToList) there, or use a computed "
        + "property.");

    /// <summary>Puts a step before the path, on the way from the part back to the whole value.</summary>
    public Loss Under(string step)
    {
        if (_path.Length < PathLengthMax) _path = step + _path;
        else if (_path[0] != '…') _path = '…' + _path;
        return this;
    }

    public string Describe(Type root) => $"{root.Display()}{_path} {reason}";
}
