using System.Reflection;
using System.Reflection.Emit;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Typed.Code.CodeText;

namespace RaftAkka.Typed.Code;

/// <summary>
/// Describes all code reachable from some members, as lines of text with names in place of metadata tokens.
/// </summary>
/// <remarks>
/// The order of the lines depends only on what is reached. A method is included once an instruction refers to
/// it. A type is included once the code creates, tests or uses it, together with the members that .NET or a
/// serializer may call implicitly. A type that only occurs in a signature contributes just its name.
/// </remarks>
internal sealed class CodeWalk(CodeRoots roots, ApplicationBuild build)
{
    private readonly Dictionary<Type, Service> _services = roots.Services
        .SelectMany(service => service.Class.WithBases().Select(type => (type.Definition(), service)))
        .DistinctBy(pair => pair.Item1).ToDictionary();

    private readonly StaticFields _statics = new(build);
    private readonly Dictionary<(string Part, Module Module, int Token), int> _numbers = [];
    private readonly Queue<Action> _open = new();
    private readonly HashSet<Assembly> _libraries = [];
    private readonly List<MethodBase> _uncalled = [];
    private readonly List<string> _lines = [];

    /// <summary>The instructions of all methods that the walk has reached.</summary>
    public List<Instruction> Instructions { get; } = [];

    /// <exception cref="UntraceableException">The whole build must be hashed.</exception>
    /// <exception cref="SystemException">The code needs a missing assembly or type.</exception>
    public List<string> Describe(IEnumerable<MemberInfo> members)
    {
        foreach (var member in members)
        {
            if (member is FieldInfo field) OnRead(field, reader: field);
            _lines.Add(Reach(member));
        }

        while (_open.TryDequeue(out var describe))
        {
            describe();

            // A library may call any method by convention, so once one is reached, include the uncalled
            // methods too.
            if (_libraries.Count == 0) continue;

            _lines.AddRange(_uncalled.Select(Reach));
            _uncalled.Clear();
        }

        return [.. _lines, .. ApplicationBuild.VersionsOf(_libraries)];
    }

    // A static method can implement a static interface member, but is not marked as virtual.
    private static bool MayOverride(MethodBase method) => method.IsVirtual
        || (method is MethodInfo { IsStatic: true } && (method.Name.Contains('.')
            || method.DeclaringType!.GetInterfaces()
                .Any(contract => contract.GetMember(method.Name, Types.Statics) is not [])));

    // Besides overrides, these are the methods that serializers find by their names or attributes.
    private static bool MayRunWithoutCall(MethodBase method) => MayOverride(method) || method.IsSpecialName
        || method.CustomAttributes.Any(one => !IsForTools(one.AttributeType)
            && one.AttributeType.Namespace != "System.Runtime.CompilerServices")
        || method.Name is "Add" or "AddRange" or "Put" or "Set" or "Cons" or "Clear" or "GetEnumerator"
            or "Create" or "CreateRange" or "Parse" or "TryParse"
        || method.Name.StartsWith("ShouldSerialize", StringComparison.Ordinal);

    private static bool IsLogger(Type type) =>
        type.Namespace is "Microsoft.Extensions.Logging" or "Akka.Event";

    // Whether an aggregate's constructor passes this method pointer to a method such as HandleAsync.
    private static bool IsHandler(Instruction pointer, ValueFlow flow) =>
        flow.UsesOf(pointer).SelectMany(made => flow.UsesOf(made.Instruction)).ToList() is [_, ..] uses
        && uses.TrueForAll(use => use.Instruction.Called is { } called
            ? ApplicationBuild.IsOfPlatform(called.DeclaringType)
                && called.Name.StartsWith("Handle", StringComparison.Ordinal)
            : use.Instruction.Member is FieldInfo cache
                && cache.Name.StartsWith("<>9__", StringComparison.Ordinal));

    /// <returns>A number that distinguishes the member from others with the same name.</returns>
    private string Once(string part, MemberInfo member, Action describe)
    {
        var key = (part, member.Module, member.MetadataToken);
        if (_numbers.TryAdd(key, _numbers.Count)) _open.Enqueue(describe);
        return $"#{_numbers[key]}";
    }

    private string Reach(MemberInfo member)
    {
        if (member is Type type) return Reach(type, withSubtypes: true);

        var number = "";
        if (member.DeclaringType is { } owner)
        {
            var isVirtual = member is MethodBase { IsVirtual: true, IsFinal: false };
            if (isVirtual || member is not (FieldInfo { IsStatic: true } or MethodBase { IsStatic: true }))
                Reach(owner, withSubtypes: isVirtual);
            else if (!ReachOutside(owner)) ReachAll(owner.GenericTypeArguments);
        }

        if (member is MethodInfo generic) ReachAll(generic.GetGenericArguments());
        if (build.IsOwn(member.DeclaringType) && member.AsDeclared() is var declared)
            number = Once("member", declared, () => DescribeMember(declared));
        return NameOf(member) + number;
    }

    private string Reach(Type type, bool withSubtypes)
    {
        if (type.IsGenericParameter || type.IsFunctionPointer) return NameOf(type);

        var definition = type.Definition();
        var number = "";
        if (!ReachOutside(type))
        {
            ReachAll(type.GenericTypeArguments);
            number = Once("type", definition, () => DescribeType(definition));
        }

        if (withSubtypes && !ApplicationBuild.IsOfPlatform(type) && !_services.ContainsKey(definition))
            Once("subtypes", definition, () => DescribeSubtypes(definition));
        return NameOf(type) + number;
    }

    /// <returns>False if the type is the application's.</returns>
    private bool ReachOutside(Type type)
    {
        if (build.IsOwn(type)) return false;

        if (!ApplicationBuild.IsOfPlatform(type)) _libraries.Add(type.Assembly);
        if (!IsLogger(type)) ReachAll(type.GetElementType() is { } item ? [item] : type.GenericTypeArguments);
        return true;
    }

    private void ReachAll(Type[] types) => Array.ForEach(types, type => Reach(type, withSubtypes: true));

    private void DescribeSubtypes(Type type)
    {
        foreach (var subtype in build.SubtypesOf(type).OrderBy(NameOf, StringComparer.Ordinal))
        {
            // If a subtype has extra type parameters, only a stored value says what they are. The code shows
            // only the base type's arguments, so the types of the subtype's fields are unknown.
            if (subtype.GetGenericArguments().Length > type.GetGenericArguments().Length
                && !subtype.IsAbstract && subtype.WithBases().SelectMany(one => one.GetFields(Types.Own))
                    .Any(field => field.FieldType.ContainsGenericParameters))
                throw new UntraceableException(subtype, "may have any type argument");

            _lines.Add(Reach(subtype, withSubtypes: false));
        }
    }

    private void DescribeType(Type type)
    {
        var parents = type.GetInterfaces().OrderBy(NameOf, StringComparer.Ordinal).Prepend(type.BaseType);
        _lines.Add($"type {NameOf(type)} {type.Attributes} {roots.IsTypedValue(type)}");
        _lines.AddRange(parents.OfType<Type>().Select(parent => Reach(parent, withSubtypes: false)));
        DescribeAttributes(type.CustomAttributes);

        // A lambda or a local function is only included where an instruction refers to it.
        var service = _services.GetValueOrDefault(type);
        var methods = type.GetMethods(Types.Own | Types.Statics)
            .Concat<MethodBase>(type.GetConstructors(Types.Own | Types.Statics))
            .Where(method => method.IsVirtual || !method.Name.StartsWith('<'))
            .OrderBy(NameOf, StringComparer.Ordinal).ToList();
        if (service is null && !type.IsClosure())
        {
            DescribeData(type);
            _lines.AddRange(methods.Where(MayRunWithoutCall).Select(Reach));
            _uncalled.AddRange(methods.Where(method => !MayRunWithoutCall(method)));
            return;
        }

        foreach (var method in methods)
            if (method is ConstructorInfo { IsStatic: false } && service is { AddsHandlers: true })
                DescribeInitialState(method);
            else if (method is ConstructorInfo { IsStatic: false }
                || (MayOverride(method) && service?.Ignored.Contains(method.Name) != true))
                _lines.Add(Reach(method));
    }

    // Keeps the declaration order, because serializers write members in that order.
    private void DescribeData(Type type)
    {
        var fields = type.GetFields(type.IsEnum ? Types.Own | Types.Statics : Types.Own);
        foreach (var field in fields.OrderBy(one => one.MetadataToken))
        {
            var value = field.IsLiteral ? OfConstant(field.GetRawConstantValue()) : "";
            _lines.Add($"{NameOf(field)} {field.Attributes} {Reach(field.FieldType)} {value}");
            DescribeAttributes(field.CustomAttributes);
        }

        foreach (var property in type.GetProperties(Types.Own).OrderBy(one => one.MetadataToken))
        {
            _lines.Add($"property {property.Name} {Reach(property.PropertyType)}");
            DescribeAttributes(property.CustomAttributes);
        }
    }

    private void DescribeAttributes(IEnumerable<CustomAttributeData> attributes)
    {
        foreach (var one in attributes)
            if (!IsForTools(one.AttributeType) && !roots.IgnoredAttributes.Contains(one.AttributeType))
                _lines.AddRange(
                [
                    Reach(one.Constructor), .. one.ConstructorArguments.Select(TextOf),
                    .. one.NamedArguments.Select(named => $"{named.MemberName} {TextOf(named.TypedValue)}"),
                ]);

        string TextOf(CustomAttributeTypedArgument argument) => argument.Value switch
        {
            Type type => Reach(type),
            IEnumerable<CustomAttributeTypedArgument> items => $"[{string.Join(',', items.Select(TextOf))}]",
            var value => $"{Reach(argument.ArgumentType)} {OfConstant(value)}",
        };
    }

    private void DescribeMember(MemberInfo member)
    {
        _lines.Add(NameOf(member));
        if (member is FieldInfo field && field.Attributes.HasFlag(FieldAttributes.HasFieldRVA))
            _lines.Add(DataOf(field));
        else if (member is FieldInfo { IsStatic: true, DeclaringType: { TypeInitializer: { } initializer } })
            _lines.Add(Reach(initializer));
        if (member is not MethodBase method) return;

        _lines.Add($"{method.Attributes} {method.MethodImplementationFlags}");
        DescribeAttributes(method.CustomAttributes);
        foreach (var parameter in method.GetParameters())
        {
            var value = parameter.IsOptional ? OfConstant(parameter.RawDefaultValue) : "";
            _lines.Add($"{parameter.Name} {parameter.Attributes} {value}");
            DescribeAttributes(parameter.CustomAttributes);
        }

        if (method.GetMethodBody() is { } body) DescribeBody(method, body);
        else if (!method.IsAbstract && !method.DeclaringType!.IsAssignableTo(typeof(Delegate)))
            throw new UntraceableException(method, "is extern");
    }

    private void DescribeBody(MethodBase method, MethodBody body)
    {
        var flow = new ValueFlow(method);
        _lines.AddRange(body.LocalVariables.Select(local => NameOf(local.LocalType)));
        foreach (var clause in body.ExceptionHandlingClauses)
            _lines.Add($"{clause.TryOffset} {clause.TryLength} {clause.HandlerOffset} {clause.HandlerLength} "
                + clause.Flags switch
                {
                    ExceptionHandlingClauseOptions.Clause => Reach(clause.CatchType!),
                    ExceptionHandlingClauseOptions.Filter => $"{clause.FilterOffset}",
                    var other => $"{other}",
                });

        var addsHandlers = method.IsConstructor
            && _services.GetValueOrDefault(method.DeclaringType!) is { AddsHandlers: true };
        foreach (var one in flow.Body)
            if (!addsHandlers || one.Code != OpCodes.Ldftn || !IsHandler(one, flow)) DescribeInstruction(one);
        if (!roots.HasAllEvents && UnknownEvents.AreUsedIn(method, flow, build))
            throw new UntraceableException(method, "uses an object without testing for its class");
    }

    // Describes the constructor up to its call of the base constructor, which takes the initial state.
    private void DescribeInitialState(MethodBase constructor)
    {
        foreach (var one in Instruction.AllOf(constructor))
        {
            if (one is { Code.Name: "call", Called: ConstructorInfo { DeclaringType.IsValueType: false } })
            {
                _lines.Add(NameOf(one.Called));
                return;
            }

            DescribeInstruction(one);
        }
    }

    private void DescribeInstruction(Instruction one)
    {
        Instructions.Add(one);
        if (one.Member is MethodBase called && ApplicationBuild.IsOfPlatform(called.DeclaringType)
            && HiddenCalls.Describe(called) is { } hidden)
            throw new UntraceableException(one.Method, hidden);
        if (one.Member is FieldInfo field && one.Code.Name![0] == 'l') OnRead(field, one.Method);

        var operand = one.Member is { } member ? Reach(member)
            : one.Code.OperandType == OperandType.InlineSig ? ""
            : one.Literal ?? Convert.ToHexString(one.Operand.Span);
        _lines.Add($"{one.Code.Name} {operand}");
    }

    private void OnRead(FieldInfo field, MemberInfo reader)
    {
        if (IsLogger(field.FieldType)) return;
        if (field.IsStatic && !_statics.IsConstant(field))
            throw new UntraceableException(reader, $"reads the mutable static field {Display(field)}");
        if (field.IsStatic || !_services.TryGetValue(field.DeclaringType!.Definition(), out var service))
            return;

        if (MayBeInjected(field, service))
            throw new UntraceableException(reader, $"reads {Display(field)}, which may be injected");

        _lines.AddRange(service.Class.WithBases().Where(build.IsOwn)
            .SelectMany(type => type.GetConstructors(Types.Own))
            .OrderBy(NameOf, StringComparer.Ordinal).Select(Reach));
    }

    // Whether code that no root reaches may set the field, through arguments, properties or a closure.
    private bool MayBeInjected(FieldInfo field, Service service)
    {
        var takesArguments = service.Class.GetConstructors(Types.Own).SelectMany(one => one.GetParameters())
            .Any(parameter => !IsLogger(parameter.ParameterType));
        return service.Creator switch
        {
            Creator.Container => takesArguments,
            Creator.Program => takesArguments || !field.IsInitOnly || !_statics.IsImmutable(field.FieldType)
                || field.Name.EndsWith("k__BackingField", StringComparison.Ordinal),
            _ => false,
        };
    }
}
