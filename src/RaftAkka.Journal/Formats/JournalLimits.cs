namespace RaftAkka.Persistence.Formats;

/// <summary>
/// The limits of requests. They determine the effect of commands, so they are part of the log format.
/// </summary>
internal static class JournalLimits
{
    /// <summary>The maximum size of a persistence id in UTF-8.</summary>
    public const int IdBytesMax = 4096;

    /// <summary>The maximum size of a tag in UTF-8.</summary>
    public const int TagBytesMax = 1024;

    /// <summary>The maximum size of a command's id in UTF-8.</summary>
    public const int CommandIdBytesMax = 128;

    /// <summary>The maximum number of command ids that one query looks up.</summary>
    public const int CommandIdsMax = 256;

    /// <summary>The maximum number of an aggregate's decisions in one command.</summary>
    public const int DecisionsMax = 512;

    /// <summary>The maximum size of the answer or refusal that is stored with a key.</summary>
    public const int OutcomeBytesMax = 128 * 1024;

    /// <summary>The maximum size of the fingerprint that is stored with a key.</summary>
    public const int FingerprintBytesMax = 64;

    /// <summary>The maximum size of the trace context that is stored with a message.</summary>
    public const int TraceBytesMax = 1024;

    /// <summary>The maximum number of tags of one event.</summary>
    public const int TagsMax = 256;

    /// <summary>The maximum size of the events of one command, with their tags and manifests.</summary>
    public const int WriteBytesMax = 2 * 1024 * 1024;

    /// <summary>The maximum size of all copies of the headers in one decision of an aggregate.</summary>
    public const int HeaderCopiesBytesMax = 32 * 1024 * 1024;

    /// <summary>The maximum number of events of one command. Actors reach the size limit first.</summary>
    public const int WriteEventsMax = 65_536;

    /// <summary>The maximum size of the part of a snapshot that one command carries.</summary>
    public const int ChunkBytesMax = 512 * 1024;

    /// <summary>The maximum size of a snapshot.</summary>
    public const int SnapshotBytesMax = 1024 * 1024 * 1024;

    /// <summary>The maximum size of a reminder's recipient, and of its key, in UTF-8.</summary>
    public const int ReminderNameBytesMax = 1024;

    /// <summary>
    /// The maximum size of a reminder's message with its manifest. It fits Akka.Remote's frames.
    /// </summary>
    public const int ReminderBytesMax = 64 * 1024;

    /// <summary>The maximum number of reminders that one command changes or claims.</summary>
    public const int ReminderEditsMax = 1000;

    /// <summary>The maximum number of projections. Servers keep their offsets in memory.</summary>
    public const int ProjectionsMax = 256;

    /// <summary>The maximum number of holds of views. Servers keep them in memory.</summary>
    public const int ViewsMax = 256;

    /// <summary>The maximum length of a projection's name.</summary>
    public const int ProjectionNameMax = 64;

    /// <summary>The maximum size of what a projection stores about a failed event.</summary>
    public const int FailureBytesMax = 1536;

    /// <summary>
    /// The number of keys after which a delete ends its step, so that other commands can run.
    /// </summary>
    public const int DeleteKeysMax = 6000;

    /// <summary>
    /// When an erase reads a value, it counts one key towards that limit for each block of this size.
    /// </summary>
    public const int BytesPerKey = 4096;

    /// <summary>
    /// The time after which the chunks of a snapshot are deleted if no further one arrives.
    /// </summary>
    public static readonly TimeSpan UploadTimeout = TimeSpan.FromMinutes(10);
}
