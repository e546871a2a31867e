using System.Reflection;
using System.Reflection.Emit;
using System.Text.Json.Serialization;
using Microsoft.FSharp.Core;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

internal enum ChoiceStyle { UnionCases, StaticInstances, Subtypes }

/// <summary>
/// A class with one value for each color of a version. Each value has its own declaration, so a change of
/// one color changes the neighbours of the others.
/// </summary>
internal sealed class CompiledChoice
{
    private const TypeAttributes Sealed = TypeAttributes.Public | TypeAttributes.Sealed;
    private const MethodAttributes Getter = MethodAttributes.Public | MethodAttributes.SpecialName;

    private readonly ModuleBuilder _module;
    private readonly VersionedName[] _colors;
    private readonly object[] _values;

    public CompiledChoice(EventVersion version, ModuleBuilder module)
    {
        _module = module;
        _colors = version.Colors;
        (Type, _values) = version.Choices switch
        {
            ChoiceStyle.UnionCases => DefineUnion(),
            ChoiceStyle.StaticInstances => DefineStatics(),
            _ => DefineSubtypes(version.Twin),
        };
    }

    public Type Type { get; }

    public object ValueOf(string id) => _values[Array.FindIndex(_colors, one => $"{one.Id}" == id)];

    public string IdOf(object value) =>
        $"{_colors[Array.FindIndex(_values, one => Equals(KeyOf(one), KeyOf(value)))].Id}";

    private static CustomAttributeBuilder Attribute<T>(params object[] arguments) =>
        new(typeof(T).GetConstructor(Type.GetTypeArray(arguments))!, arguments);

    private object KeyOf(object value) => Type.GetProperty("Tag")?.GetValue(value) ?? value.GetType();

    // FSharpUnionTests has the other layouts, from the real compiler.
    private (Type, object[]) DefineUnion()
    {
        var (type, constructor) = DefineNumbered();
        type.SetCustomAttribute(Attribute<CompilationMappingAttribute>(SourceConstructFlags.SumType));
        foreach (var (number, color) in _colors.Index())
        {
            var maker = type.DefineMethod($"get_{color.Name}", Getter | MethodAttributes.Static, type, []);
            maker.SetCustomAttribute(
                Attribute<CompilationMappingAttribute>(SourceConstructFlags.UnionCase, number));
            if (color.Kept is { } kept) maker.SetCustomAttribute(Attribute<JsonPropertyNameAttribute>(kept));

            var code = maker.GetILGenerator();
            code.Emit(OpCodes.Ldc_I4, number);
            code.Emit(OpCodes.Newobj, constructor);
            code.Emit(OpCodes.Ret);
        }

        var made = type.CreateType();
        return (made, [.. _colors.Select(one => made.GetMethod($"get_{one.Name}")!.Invoke(null, null)!)]);
    }

    private (Type, object[]) DefineStatics()
    {
        const FieldAttributes Fixed =
            FieldAttributes.Public | FieldAttributes.Static | FieldAttributes.InitOnly;
        var (type, constructor) = DefineNumbered();
        var code = type.DefineTypeInitializer().GetILGenerator();
        foreach (var (number, color) in _colors.Index())
        {
            code.Emit(OpCodes.Ldc_I4, number);
            code.Emit(OpCodes.Newobj, constructor);
            code.Emit(OpCodes.Stsfld, type.DefineField(color.Stored, type, Fixed));
        }

        code.Emit(OpCodes.Ret);
        var made = type.CreateType();
        return (made, [.. _colors.Select(one => made.GetField(one.Stored)!.GetValue(null)!)]);
    }

    private (Type, object[]) DefineSubtypes(string? twin)
    {
        var parent =
            _module.DefineType("Choice", TypeAttributes.Public | TypeAttributes.Abstract).CreateType();
        if (twin is not null) Define("Twin", $"Other.{twin}");
        return (parent, [.. _colors.Select(one => Activator.CreateInstance(Define(one.Name, one.Kept))!)]);

        Type Define(string name, string? stored)
        {
            var type = _module.DefineType(name, Sealed, parent);
            if (stored is not null) type.SetCustomAttribute(Attribute<StoredNameAttribute>(stored));
            return type.CreateType();
        }
    }

    private (TypeBuilder Type, ConstructorBuilder Constructor) DefineNumbered()
    {
        var type = _module.DefineType("Choice", Sealed);
        var tag = type.DefineField("_tag", typeof(int), FieldAttributes.Assembly | FieldAttributes.InitOnly);
        var getter = type.DefineMethod("get_Tag", Getter, typeof(int), []);
        var code = getter.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldfld, tag);
        code.Emit(OpCodes.Ret);
        type.DefineProperty("Tag", PropertyAttributes.None, typeof(int), null).SetGetMethod(getter);

        var constructor =
            type.DefineConstructor(MethodAttributes.Assembly, CallingConventions.Standard, [typeof(int)]);
        constructor.DefineParameter(1, ParameterAttributes.None, "_tag");
        code = constructor.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Stfld, tag);
        code.Emit(OpCodes.Ret);
        return (type, constructor);
    }
}
