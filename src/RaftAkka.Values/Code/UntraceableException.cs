using System.Reflection;

namespace RaftAkka.Typed.Code;

/// <summary>Static analysis cannot tell what the code runs or reads, so the whole build is hashed.</summary>
/// <param name="place">The method or the type.</param>
/// <param name="fact">What it does, such as "uses dynamic".</param>
internal sealed class UntraceableException(MemberInfo place, string fact)
    : Exception($"{CodeText.Display(place)} {fact}");
