using System.Reflection;

namespace RaftAkka.Typed.Code;

/// <summary>Lists the .NET methods that run code or read data that the IL does not refer to.</summary>
internal static class HiddenCalls
{
    private const string Reflection = "uses reflection";

    /// <returns>A phrase for messages, such as "uses dynamic"; null if the method hides nothing.</returns>
    public static string? Describe(MethodBase called) => (called.DeclaringType?.FullName, called.Name) switch
    {
        ("Microsoft.CSharp.RuntimeBinder.Binder", _) => "uses dynamic",
        ("System.Resources.ResourceManager", _) => "reads a resource",
        ("System.IServiceProvider", _) => "asks for a service",
        _ when called.DeclaringType?.Namespace == "Microsoft.Extensions.DependencyInjection" =>
            "asks for a service",

        // The generic overload hides nothing: the compiler emits it for "new T()", and the caller's IL names
        // T.
        ("System.Activator", _) => called.IsGenericMethod ? null : Reflection,
        ("System.Type", "GetType") => called.IsStatic ? Reflection : null,
        ("System.Type", "get_Assembly" or "InvokeMember" or "GetNestedType" or "GetNestedTypes") =>
            Reflection,
        ("System.Type", "GetMember" or "GetMembers" or "GetMethod" or "GetMethods" or "GetFields") =>
            Reflection,
        ("System.Delegate", "CreateDelegate") => Reflection,
        ("System.AppDomain" or "System.Runtime.Loader.AssemblyLoadContext", _) => Reflection,
        ("System.Reflection.Assembly" or "System.Reflection.Module", _) => Reflection,
        ("System.ComponentModel.TypeDescriptor", _) or (_, "GetUninitializedObject") => Reflection,
        _ => called.DeclaringType?.Namespace switch
        {
            "System.Reflection" when called.Name is "Invoke" or "Create" or "CreateDelegate" or "GetValue"
                or "SetValue" or "GetRawConstantValue" => Reflection,
            "System.Reflection.Emit" => Reflection,
            "System.Linq.Expressions" when called.Name == "Compile" => Reflection,
            _ => null,
        },
    };
}
