using System.Reflection;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Typed.Code;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Views.Models;

/// <summary>Collects the application's code that a model mentions, and hashes it with the handler.</summary>
internal sealed class ViewCode
{
    // The model's facts have the result of these, without the indexes that need no build.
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

    /// <param name="roots">Has the code that reads events.</param>
    /// <param name="context">The class of the view's context.</param>
    /// <param name="handler">The class of its handler.</param>
    /// <param name="events">Its <see cref="ViewOptions.EventTypes"/>.</param>
    public CodeHash HashWith(CodeRoots roots, Type context, Type handler, IReadOnlyList<Type> events)
    {
        var ignored = HasOpaqueObjects ? [] : ModelBuilders;
        roots.Assemblies.AddRange([handler.Assembly, context.Assembly]);
        roots.IgnoredAttributes.Add(typeof(IndexAttribute));
        roots.HasAllEvents = events.Count > 0 && !events.Any(type => type.IsOfDotNet() && !type.IsSealed);
        roots.Add(new Service(handler, Creator.Container));
        roots.Services.Add(new Service(context, Creator.RaftAkka) { Ignored = ignored });

        // The context counts with what EF Core calls, so a new query or index costs no build.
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
}
