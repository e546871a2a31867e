using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace RaftAkka.Persistence.Tests.Shapes;

internal enum MemberStyle { Parameter, OptionalParameter, Property, InitializedProperty }

internal enum MemberKind { Number, Text, Enum }

/// <summary>A member with the values 0, 1 and 2, as numbers, texts, or the enum's A, B and C.</summary>
internal sealed record GeneratedMember(string Name, MemberKind Kind, MemberStyle Style, int Default);

/// <summary>One version of a class and of its enum.</summary>
internal sealed record GeneratedClass(GeneratedMember[] Members, string[] EnumNames)
{
    public static GeneratedClass Any(Random random) => new([AnyMember("First", random)], ["A", "B", "C"]);

    /// <summary>The next version. Its new member or enum value gets the name.</summary>
    public GeneratedClass Changed(string name, Random random)
    {
        var (some, other) = (Members[random.Next(Members.Length)], AnyMember(name, random));
        return random.Next(7) switch
        {
            0 or 1 => this with { Members = [.. Members.Append(other).OrderBy(_ => random.Next())] },
            2 or 3 => Replace(some with { Default = other.Default }),
            4 => Replace(some with { Style = other.Style }),
            5 => this with { EnumNames = [.. EnumNames.Append(name).OrderBy(_ => random.Next())] },
            _ => Members.Length > 1 ? this with { Members = [.. Members.Except([some])] } : this,
        };

        GeneratedClass Replace(GeneratedMember changed) =>
            this with { Members = [.. Members.Select(one => one == some ? changed : one)] };
    }

    public static object? ValueOf(Type type, int index) =>
        type.IsEnum ? Enum.Parse(type, "ABC"[index..(index + 1)])
        : type == typeof(int) ? index
        : index == 0 ? null
        : $"text{index}";

    public Type Compile(ModuleBuilder module, string name)
    {
        var names = module.DefineEnum($"{name}Enum", TypeAttributes.Public, typeof(int));
        foreach (var (number, one) in EnumNames.Index()) names.DefineLiteral(one, number);
        Type[] types = [typeof(int), typeof(string), names.CreateType()];

        var type = module.DefineType(name, TypeAttributes.Public | TypeAttributes.Sealed);
        var passed = Members.Where(one => one.Style <= MemberStyle.OptionalParameter).ToList();
        var constructor = type.DefineConstructor(
            MethodAttributes.Public, CallingConventions.Standard,
            [.. passed.Select(one => types[(int)one.Kind])]);
        var code = constructor.GetILGenerator();
        foreach (var member in Members)
        {
            var field = DefineProperty(type, member.Name, types[(int)member.Kind]);
            var value = ValueOf(field.FieldType, member.Default);
            if (member.Style == MemberStyle.Property) continue;

            code.Emit(OpCodes.Ldarg_0);
            if (passed.IndexOf(member) + 1 is > 0 and var position)
            {
                var isOptional = member.Style == MemberStyle.OptionalParameter;
                var parameter = constructor.DefineParameter(
                    position, isOptional ? ParameterAttributes.Optional : default, member.Name);
                if (isOptional) parameter.SetConstant(value);
                code.Emit(OpCodes.Ldarg_S, (byte)position);
            }
            else if (value is string text) code.Emit(OpCodes.Ldstr, text);
            else if (value is null) code.Emit(OpCodes.Ldnull);
            else code.Emit(OpCodes.Ldc_I4, (int)value);
            code.Emit(OpCodes.Stfld, field);
        }

        code.Emit(OpCodes.Ret);
        return type.CreateType();
    }

    private static GeneratedMember AnyMember(string name, Random random) =>
        new(name, (MemberKind)random.Next(3), (MemberStyle)random.Next(4), random.Next(3));

    private static FieldBuilder DefineProperty(TypeBuilder owner, string name, Type type)
    {
        var field = owner.DefineField($"<{name}>k__BackingField", type, FieldAttributes.Private);
        var property = owner.DefineProperty(name, PropertyAttributes.None, type, null);
        property.SetGetMethod(DefineAccessor($"get_{name}", type, [], OpCodes.Ldfld));
        property.SetSetMethod(DefineAccessor($"set_{name}", typeof(void), [type], OpCodes.Stfld));
        return field;

        MethodBuilder DefineAccessor(string method, Type result, Type[] parameters, OpCode access)
        {
            var accessor = owner.DefineMethod(
                method, MethodAttributes.Public | MethodAttributes.SpecialName, result, parameters);
            accessor.SetCustomAttribute(new(typeof(CompilerGeneratedAttribute).GetConstructor([])!, []));
            var code = accessor.GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            if (parameters is not []) code.Emit(OpCodes.Ldarg_1);
            code.Emit(access, field);
            code.Emit(OpCodes.Ret);
            return accessor;
        }
    }
}
