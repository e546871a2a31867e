namespace RaftAkka.Typed.Shapes;

/// <summary>A part of a value that would not come back. It never contains the application's data.</summary>
/// <param name="reason">What happens to the part, and the cure, as the rest of a sentence.</param>
internal sealed class Loss(string reason)
{
    private const string KeepsName =
        "That attribute also renames an event of the subtype, so keep its present name with [StoredName].";

    private const int PathLengthMax = 200;

    private string _path = "";

    public static Loss OfType(Shape shape) => new(shape.Type == typeof(object)
        ? "is of type object, so its real type would be lost. Declare the real type, a JsonElement, or an "
            + "abstract record with a subtype for each kind of value."
        : $"has the type {shape.Type.Display()}, " + (shape.HasBuckets
            ? "whose hash codes only hold in one process. Use a collection of .NET, give it a JsonConverter, "
                + "or make it an ICollection<T> with a public Add and a constructor without parameters."
            : "which cannot be stored. Keep plain data in its place, give it a JsonConverter, or mark it "
                + "with [JsonIgnore] if it is not part of the value."));

    public static Loss OfSubtype(Type declared, Type actual) => new(
        $"is a {actual.Display()}, which is no known subtype of {declared.Display()}. Declare the member "
        + $"with its real type, or put [JsonDerivedType(typeof({actual.Display()}), \"name\")] on its base. "
        + KeepsName);

    public static Loss OfStatic(Type type) => new(
        $"is a {type.Display()} that a static member holds, but it is cached or has changed, or may "
        + "differ between processes, so it has no name. Store an id in its place, or give the type an "
        + "operator == or a JsonConverter.");

    public static Loss OfTwins(string name) =>
        new($"has two subtypes with the name {name}. Name them with [JsonDerivedType]. {KeepsName}");

    public static Loss OfView(string what) =>
        new($"is {what}. Store a list (ToList) in place of the view, or use a computed property.");

    /// <summary>Puts a step before the path, on the way from the part back to the whole value.</summary>
    public Loss Under(string step)
    {
        if (_path.Length < PathLengthMax) _path = step + _path;
        else if (_path[0] != '…') _path = '…' + _path;
        return this;
    }

    public string PathFrom(Type root) => root.Display() + _path;

    public string Describe(Type root) => $"{PathFrom(root)} {reason}";
}
