using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Carries a <see cref="Reminder"/> to an entity on another node, which can acknowledge it there.
/// </summary>
internal sealed class ReminderSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    public override int Identifier => 4712;

    public override string Manifest(object o) => "R";

    public override byte[] ToBinary(object obj)
    {
        using var fields = new Packer();
        return ((Reminder)obj).Stored.WriteTo(fields).ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var fields = new Unpacker(bytes);
        var reminder = new Reminder(StoredReminder.Read(ref fields), RaftReminders.Get(system).Store);

        // Akka logs this exception, and drops the message. Later, it would restart the entity.
        _ = reminder.Message;
        return reminder;
    }
}
