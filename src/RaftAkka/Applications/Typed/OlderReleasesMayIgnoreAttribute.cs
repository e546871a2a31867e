using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Marks a new member of an event or a message that a release without it may skip, whatever its value is.
/// Filling the member then prevents no rollback, and needs no second deploy.
/// </summary>
/// <remarks>
/// Use it only if the earlier release is right without the value, as with a note or a sales channel. It has
/// no effect on a state machine's commands and state, because its servers would differ.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class OlderReleasesMayIgnoreAttribute : Attribute, IMarksIgnorable;
