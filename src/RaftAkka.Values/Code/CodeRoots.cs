using System.Reflection;

namespace RaftAkka.Typed.Code;

/// <summary>Who instantiates a <see cref="Service"/>, and so may set its fields.</summary>
internal enum Creator
{
    /// <summary>RaftAkka supplies the arguments of its constructor.</summary>
    RaftAkka,

    /// <summary>Dependency injection or Akka chooses the arguments of its constructor.</summary>
    Container,

    /// <summary>The program chooses the arguments, and may change the object afterwards.</summary>
    Program,
}

/// <summary>
/// A class whose object RaftAkka calls, such as an aggregate or a converter. Its constructors and virtual
/// methods are always hashed, its other methods only if the code calls them, and its subclasses never.
/// </summary>
internal sealed record Service(Type Class, Creator Creator)
{
    /// <summary>The names of the virtual methods that affect no state or row.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>
    /// Whether the class is an aggregate. If so, its constructors are hashed only up to the base constructor
    /// call, which takes the initial state, unless the code reads one of the class's fields. The handlers
    /// that the constructors register are never hashed.
    /// </summary>
    public bool AddsHandlers { get; init; }
}

/// <summary>The entry points of the code that computes a state or a row.</summary>
internal sealed class CodeRoots
{
    /// <summary>The program, and other assemblies that are surely the application's.</summary>
    public List<Assembly> Assemblies { get; } = [];

    /// <summary>Types are hashed with their subtypes, and methods with everything that they reach.</summary>
    public List<MemberInfo> Members { get; } = [];

    /// <summary>
    /// Services are only hashed if they are among the members, or if the code reaches them.
    /// </summary>
    public List<Service> Services { get; } = [];

    /// <summary>The settings that select which code runs.</summary>
    public List<string> Settings { get; } = [];

    public Delegate? Upcaster { get; set; }

    /// <summary>Why the members do not cover all code that runs; null if they do.</summary>
    public string? WholeBuildReason { get; set; }

    public Func<Type, bool> IsTypedValue { get; set; } = _ => false;

    /// <summary>Whether <c>Members</c> includes every event class that the code can receive.</summary>
    public bool HasAllEvents { get; set; }

    /// <summary>The attributes that affect no state or row.</summary>
    public List<Type> IgnoredAttributes { get; } = [];

    /// <summary>Adds a service that is always hashed.</summary>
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
