using System.Reflection;

namespace RaftAkka.Typed.Code;

/// <summary>Who creates the object of a <see cref="Service"/>, and so may fill its fields.</summary>
internal enum Creator
{
    /// <summary>The arguments of its constructor are RaftAkka's own.</summary>
    RaftAkka,

    /// <summary>Dependency injection or Akka chooses the arguments of its constructor.</summary>
    Container,

    /// <summary>The program chooses the arguments, and may change the object afterwards.</summary>
    Program,
}

/// <summary>
/// A class whose object RaftAkka calls, such as an aggregate or a converter. Only its virtual methods and its
/// constructors count without a call, and no subclass does.
/// </summary>
internal sealed record Service(Type Class, Creator Creator)
{
    /// <summary>The names of the virtual methods that decide no state or row.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>
    /// Whether it is an aggregate. Its constructors then count up to the initial state, unless the code reads
    /// one of its fields. The handlers that they add never count.
    /// </summary>
    public bool AddsHandlers { get; init; }
}

/// <summary>Where the code begins that computes a state or a row.</summary>
internal sealed class CodeRoots
{
    /// <summary>The program, and other assemblies that are surely the application's.</summary>
    public List<Assembly> Assemblies { get; } = [];

    /// <summary>Types count with their subtypes, and methods with all that they reach.</summary>
    public List<MemberInfo> Members { get; } = [];

    /// <summary>They only count if they are among the members, or if the code reaches them.</summary>
    public List<Service> Services { get; } = [];

    /// <summary>The settings that choose among the code.</summary>
    public List<string> Settings { get; } = [];

    public Delegate? Upcaster { get; set; }

    /// <summary>Says why the members do not show all code that runs; null if they do.</summary>
    public string? WholeBuildReason { get; set; }

    public Func<Type, bool> IsTypedValue { get; set; } = _ => false;

    /// <summary>Whether the members have all classes of the events that the code can get.</summary>
    public bool HasAllEvents { get; set; }

    /// <summary>The attributes that decide no state or row.</summary>
    public List<Type> IgnoredAttributes { get; } = [];

    /// <summary>Adds a service that counts in any case.</summary>
    public void Add(Service service)
    {
        Services.Add(service);
        Members.Add(service.Class);
    }

    /// <summary>Adds the methods of a delegate that the program has made.</summary>
    public void Add(Delegate? callback)
    {
        foreach (var call in callback?.GetInvocationList() ?? [])
        {
            if (call.Method.DeclaringType is null || (call.Method.IsStatic && call.Target is not null))
                WholeBuildReason ??= $"{CodeText.Display(call.Method)} was made at run time";
            else if (call.Target is { } target) Services.Add(new Service(target.GetType(), Creator.Program));
            if (call.Method.DeclaringType is not null) Members.Add(call.Method);
        }
    }
}
