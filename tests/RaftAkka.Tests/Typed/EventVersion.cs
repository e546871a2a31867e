using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

internal enum MemberKind { Int32, Int64, Text, Color, List, Array, Choice }

internal enum ClassStyle { Positional, Settable, PrivateFields }

/// <summary>A class, member or enum value. Its id stays, and an attribute may keep its name.</summary>
internal sealed record VersionedName(int Id, string Name, string? Kept = null)
{
    public string Stored => Kept ?? Name;
}

/// <summary>A value is null or a text: a number, the id of a color, or items with commas.</summary>
internal sealed record VersionedMember(VersionedName Name, MemberKind Kind, string? Default);

/// <summary>One version of an event class and its enum, which becomes an assembly of its own.</summary>
internal sealed record EventVersion(
    VersionedName Class, ClassStyle Style, VersionedMember[] Members, VersionedName[] Colors)
{
    public ChoiceStyle Choices { get; init; }

    /// <summary>The stored name of a subtype that a second subtype has, too.</summary>
    public string? Twin { get; init; }

    /// <summary>Whether the application lists a converter for <see cref="long"/>.</summary>
    public bool HasConverter { get; init; }

    public override string ToString() =>
        $"{Class} {Style} {Choices} twin={Twin} converter={HasConverter} "
        + $"[{string.Join<object>(", ", Members)}] [{string.Join<object>(", ", Colors)}]";
}

/// <summary>Compiles a version as C# would, and gets at its fields without the serializer.</summary>
internal sealed class CompiledEvent
{
    private const MethodAttributes Special =
        MethodAttributes.Public | MethodAttributes.SpecialName | MethodAttributes.HideBySig;

    private readonly EventVersion _version;
    private readonly Type _color;
    private readonly CompiledChoice _choice;

    public CompiledEvent(EventVersion version, string assembly)
    {
        _version = version;
        var module = AssemblyBuilder.DefineDynamicAssembly(new(assembly), AssemblyBuilderAccess.Run)
            .DefineDynamicModule(assembly);
        var color = module.DefineEnum($"{assembly}.Color", TypeAttributes.Public, typeof(int));
        foreach (var (number, name) in version.Colors.Index())
            Keep<JsonStringEnumMemberNameAttribute>(
                name, color.DefineLiteral(name.Name, number).SetCustomAttribute);
        _color = color.CreateType();
        _choice = new CompiledChoice(version, module);

        var type = module.DefineType(
            $"{assembly}.{version.Class.Name}", TypeAttributes.Public | TypeAttributes.Sealed);
        Keep<StoredNameAttribute>(version.Class, type.SetCustomAttribute);
        DefineConstructor(type, Array.ConvertAll(version.Members, member => DefineMember(type, member)));
        Type = type.CreateType();
    }

    public Type Type { get; }

    public object Make(Dictionary<int, string?> values)
    {
        var made = RuntimeHelpers.GetUninitializedObject(Type);
        foreach (var member in _version.Members)
            FieldOf(member).SetValue(made, ValueOf(member.Kind, values[member.Name.Id]));
        return made;
    }

    public Dictionary<int, string?> Show(object read) => _version.Members.ToDictionary(
        member => member.Name.Id,
        member => FieldOf(member).GetValue(read) switch
        {
            null => null,
            var choice when member.Kind == MemberKind.Choice => _choice.IdOf(choice),
            Enum color => $"{_version.Colors[(int)(object)color].Id}",
            IEnumerable<string> items => string.Join(',', items),
            var other => Convert.ToString(other, CultureInfo.InvariantCulture),
        });

    private static void Keep<TAttribute>(VersionedName name, Action<CustomAttributeBuilder> set)
    {
        if (name.Kept is not null)
            set(new(typeof(TAttribute).GetConstructor([typeof(string)])!, [name.Kept]));
    }

    private string FieldName(VersionedMember member) =>
        _version.Style == ClassStyle.PrivateFields ? member.Name.Name
            : $"<{member.Name.Name}>k__BackingField";

    private FieldInfo FieldOf(VersionedMember member) =>
        Type.GetField(FieldName(member), BindingFlags.Instance | BindingFlags.NonPublic)!;

    private Type TypeOf(MemberKind kind) => kind switch
    {
        MemberKind.Int32 => typeof(int),
        MemberKind.Int64 => typeof(long),
        MemberKind.Text => typeof(string),
        MemberKind.Color => _color,
        MemberKind.Choice => _choice.Type,
        MemberKind.List => typeof(IReadOnlyList<string>),
        _ => typeof(string[]),
    };

    private object? ValueOf(MemberKind kind, string? text) => text is null ? null : kind switch
    {
        MemberKind.Color =>
            Enum.ToObject(_color, Array.FindIndex(_version.Colors, one => $"{one.Id}" == text)),
        MemberKind.Choice => _choice.ValueOf(text),
        MemberKind.List => (IReadOnlyList<string>)[.. text.Split(',', StringSplitOptions.RemoveEmptyEntries)],
        MemberKind.Array => text.Split(',', StringSplitOptions.RemoveEmptyEntries),
        _ => Convert.ChangeType(text, TypeOf(kind), CultureInfo.InvariantCulture),
    };

    private FieldBuilder DefineMember(TypeBuilder type, VersionedMember member)
    {
        var (name, held) = (member.Name.Name, TypeOf(member.Kind));
        var field = type.DefineField(FieldName(member), held, FieldAttributes.Private);
        if (_version.Style == ClassStyle.PrivateFields)
        {
            Keep<JsonPropertyNameAttribute>(member.Name, field.SetCustomAttribute);
            return field;
        }

        var property = type.DefineProperty(name, PropertyAttributes.None, held, null);
        Keep<JsonPropertyNameAttribute>(member.Name, property.SetCustomAttribute);
        property.SetGetMethod(Accessor($"get_{name}", held, [], OpCodes.Ldfld));
        property.SetSetMethod(Accessor($"set_{name}", typeof(void), [held], OpCodes.Stfld));
        return field;

        MethodBuilder Accessor(string accessor, Type result, Type[] parameters, OpCode access)
        {
            var method = type.DefineMethod(accessor, Special, result, parameters);
            method.SetCustomAttribute(new(typeof(CompilerGeneratedAttribute).GetConstructor([])!, []));
            var code = method.GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            if (parameters is not []) code.Emit(OpCodes.Ldarg_1);
            code.Emit(access, field);
            code.Emit(OpCodes.Ret);
            return method;
        }
    }

    // A positional record has its defaults in optional parameters, and a class has them in initializers.
    private void DefineConstructor(TypeBuilder type, FieldBuilder[] fields)
    {
        var isPositional = _version.Style == ClassStyle.Positional;
        var constructor = type.DefineConstructor(
            Special, CallingConventions.Standard,
            isPositional ? [.. fields.Select(one => one.FieldType)] : []);
        var code = constructor.GetILGenerator();
        foreach (var (at, member) in _version.Members.Index())
        {
            var initial = ValueOf(member.Kind, member.Default);
            code.Emit(OpCodes.Ldarg_0);
            if (isPositional)
            {
                const ParameterAttributes Optional =
                    ParameterAttributes.Optional | ParameterAttributes.HasDefault;
                constructor.DefineParameter(at + 1, Optional, member.Name.Name).SetConstant(initial);
                code.Emit(OpCodes.Ldarg_S, (byte)(at + 1));
            }
            else if (initial is null) code.Emit(OpCodes.Ldnull);
            else if (initial is string text) code.Emit(OpCodes.Ldstr, text);
            else if (initial is long number) code.Emit(OpCodes.Ldc_I8, number);
            else code.Emit(OpCodes.Ldc_I4, (int)initial);
            code.Emit(OpCodes.Stfld, fields[at]);
        }

        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Call, typeof(object).GetConstructor([])!);
        code.Emit(OpCodes.Ret);
    }
}
