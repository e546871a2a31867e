using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// The name under which a type is stored and sent as a typed value. When you rename a class, give it its
/// earlier name, so that old and new versions of the application read each other's data.
/// </summary>
/// <param name="name">
/// A name without a namespace, such as <c>Placed</c>, or <c>Order.Placed</c> for a class that was nested in
/// <c>Order</c>. It consists of letters, digits, dots, dashes and underscores.
/// </param>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Enum | AttributeTargets.Interface,
    Inherited = false)]
public sealed class StoredNameAttribute(string name) : Attribute, IGivesName
{
    /// <summary>The stored name.</summary>
    public string Name => name;
}
