using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Marks a new member of an event or a message that older releases may ignore, whatever its value is. You can
/// then set the member in the release that adds it, and still roll that release back.
/// </summary>
/// <remarks>
/// Use it only if the earlier release works correctly without the value, as with a note or a sales channel.
/// It has no effect on a state machine's commands and state, because its servers would diverge.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class OlderReleasesMayIgnoreAttribute : Attribute, IMarksIgnorable;
