using System.Reflection;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Typed.Code;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Views.Models;

/// <summary>Collects the application's code that a model mentions, and hashes it with the handler.</summary>
internal sealed class ViewCode
{
    // These methods are not hashed: the model's facts already cover their result, except for indexes that
    // need no rebuild.
    private static readonly string[] ModelBuilders = ["OnModelCreating", "ConfigureConventions"];

    private readonly HashSet<MemberInfo> _mentioned = [];

    /// <summary>Whether the model has captured an object whose fields its facts leave out.</summary>
    public bool HasOpaqueObjects { get; set; }

    public void Add(MemberInfo member)
    {
        if (member is PropertyInfo property) _mentioned.UnionWith(property.GetAccessors(nonPublic: true));
        else if (member is not Type type || !(type.IsGenerated() || type.IsAssignableTo(typeof(DbContext))))
            _mentioned.Add(member);
    }

    /// <param name="roots">The roots of the code that reads events.</param>
    /// <param name="context">The class of the view's context.</param>
    /// <param name="handler">The class of its handler.</param>
    /// <param name="isRegistered">Whether the application's services create that handler.</param>
    /// <param name="events">Its <see cref="ViewOptions.EventTypes"/>.</param>
    public CodeHash HashWith(
        CodeRoots roots, Type context, Type handler, bool isRegistered, IReadOnlyList<Type> events)
    {
        var ignored = HasOpaqueObjects ? [] : ModelBuilders;
        roots.Assemblies.AddRange([handler.Assembly, context.Assembly]);
        roots.IgnoredAttributes.Add(typeof(IndexAttribute));
        roots.HasAllEvents = events.Count > 0 && !events.Any(type => type.IsOfDotNet() && !type.IsSealed);
        if (isRegistered) AddRegistered(roots, handler);
        else roots.Add(new Service(handler, Creator.Container));
        roots.Services.Add(new Service(context, Creator.RaftAkka) { Ignored = ignored });

        // Only the context's members that EF Core calls are hashed, so a new query or index causes no
        // rebuild.
        var ofContext = context.WithBases().Where(type => !ApplicationBuild.IsOfPlatform(type))
            .SelectMany(type => type.GetMembers(Types.Own)).Where(member => member switch
            {
                MethodInfo method => method.IsVirtual && !ignored.Contains(method.Name),
                ConstructorInfo constructor => MethodBodies.UsesOf(constructor).Count > 1,
                _ => false,
            });
        var ofModel = _mentioned
            .Where(member => !ApplicationBuild.IsOfPlatform(member as Type ?? member.DeclaringType));
        roots.Members.AddRange(
            ofContext.Concat(ofModel).Concat(events).OrderBy(CodeText.NameOf, StringComparer.Ordinal));
        return CodeHash.Of(roots);
    }

    // The registration may choose a subclass, or be a factory that fills the handler's properties. Creating a
    // handler here would not reveal that code, and might need the view that is only starting.
    private static void AddRegistered(CodeRoots roots, Type handler)
    {
        var build = new ApplicationBuild(roots.Assemblies, others: []);
        var classes = build.SubtypesOf(handler).Append(handler).Where(type => !type.IsAbstract).ToList();
        var only = classes is [{ ContainsGenericParameters: false } one] && build.IsOwn(handler) ? one : null;
        roots.Add(new Service(only ?? handler, Creator.Program));
        if (only is null)
            roots.WholeBuildReason ??= $"{handler.Display()} is registered, and may have several classes";
    }
}
