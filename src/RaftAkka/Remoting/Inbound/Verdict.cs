namespace RaftAkka.Inbound;

/// <summary>What to do with a received frame.</summary>
internal enum Verdict
{
    /// <summary>Pass the frame to Akka.</summary>
    Pass,

    /// <summary>Pass <see cref="InboundGate.Replacement"/> to Akka instead.</summary>
    Replace,

    /// <summary>Pass <see cref="InboundGate.Replacement"/> to Akka instead, and log <see cref="InboundGate.Reason"/>.</summary>
    Deny,

    /// <summary>Drop the frame without a warning: it is valid but has no meaning here.</summary>
    Ignore,

    /// <summary>Drop the frame and log <see cref="InboundGate.Reason"/>.</summary>
    Drop,

    /// <summary>Close the connection and log <see cref="InboundGate.Reason"/>.</summary>
    Close,
}
