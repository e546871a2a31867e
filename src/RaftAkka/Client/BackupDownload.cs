using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Snapshots;

namespace RaftAkka.Client;

/// <summary>
/// Downloads one backup from one server into a file, on a thread of its own. It requests lost chunks again; if the server
/// dies, the backup fails and leaves no file.
/// </summary>
internal sealed class BackupDownload(BackupCall call, RaftClientSettings settings, IServers servers)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    /// <summary>How often the actor checks whether to repeat its request, or to give up.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan RetryInterval = 2 * ContinueBackup.ResendInterval;

    private BackupFile? _file;
    private IActorRef _sender = ActorRefs.Nobody;
    private BackupOpened? _opened;
    private TimeSpan _lastActivity;   // Progress or a request.
    private string _lastRefusal = "";

    public static Props Props(BackupCall call, RaftClientSettings settings, IServers servers) =>
        Akka.Actor.Props.Create(() => new BackupDownload(call, settings, servers))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    protected override void Begin()
    {
        RetryAfter(TickInterval, OnTick);
        Attempt(source: null, () =>
        {
            _file = call.OpenFile();
            Open();
        });
    }

    protected override void OnDeadline() => End(
        $"The server at {call.Address} sent nothing for {Seconds}. No backup was made, and no part of it remains. "
        + $"{_lastRefusal}{(_lastRefusal.Length > 0 ? ". " : "")}It is safe to try again, or to ask another server."
        + Host.Dials.NoteOn(call.Address));

    protected override void OnStopped()
    {
        _sender.Tell(new DisconnectClient(), Self);
        End("The client was stopped before the backup was complete; no part of it remains.");
    }

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case BackupOpened opened when _opened is null: OnOpened(opened); break;
            case ClientRefused refused when _opened is null: OnRefusedOpening(refused); break;
            case BackupChunk received when _opened is not null: OnChunk(_opened, received); break;
            case BackupOpened another: OnOpenedAgain(another); break;
            case ClientRefused refused: OnRefused(refused); break;
            default: Unhandled(message); break;
        }
    }

    private void OnOpened(BackupOpened opened)
    {
        if (opened.Bytes is < SnapshotFileHeader.FixedBytes or > SnapshotStore.BytesMax)
        {
            End($"{opened.Server} announced a backup of {opened.Bytes} bytes, which is not a possible size.");
            return;
        }

        _sender = Sender;
        _opened = opened;
        OnProgress();
        Continue();
    }

    private void OnChunk(BackupOpened opened, BackupChunk received)
    {
        // Any other chunk than the next one is late or repeated, or follows a lost one, which is requested again.
        if (!Sender.Equals(_sender) || received.Offset != _file!.Length) return;
        if (received.Chunk.Length > opened.Bytes - received.Offset)
        {
            End($"{opened.Server} sent more than the {opened.Bytes} bytes that it had announced.");
            return;
        }

        Attempt(opened.Server, () =>
        {
            _file.Write(received.Chunk.Span);
            OnProgress();
            Continue();
            if (_file.Length == opened.Bytes) Finish(opened);
        });
    }

    private void Finish(BackupOpened opened)
    {
        var identity = new LogIdentity(settings.Cluster, settings.Group, opened.Server);
        var head = new SnapshotHead(opened.Last, ReadOnlyMemory<byte>.Empty);
        _file!.Finish(identity, new StoredSnapshot(head, opened.Bytes, opened.Checksum));
        call.Complete(
            new BackupTaken(opened.Server, opened.Last, opened.Bytes) { LastOffset = _file.LastOffset });
    }

    // The request was repeated, and the server has opened two backups. The client needs one.
    private void OnOpenedAgain(BackupOpened another)
    {
        if (!Sender.Equals(_sender)) Sender.Tell(new DisconnectClient(), Self);
        else if (_file!.Length == 0 && another.Bytes > 0) Continue();
    }

    private void OnRefusedOpening(ClientRefused refused)
    {
        _lastRefusal = refused.Reason;
        if (refused.IsWorking) OnProgress();
        if (refused.IsNotPermitted)
        {
            CloseFile();
            call.Deny(refused.Reason);
        }

        if (refused.IsFinal) End(refused.Reason);
    }

    private void OnRefused(ClientRefused refused)
    {
        if (Sender.Equals(_sender)) End($"{refused.Reason}. No part of the backup remains.");
    }

    private void OnTick()
    {
        if (call.Stop.IsCancellationRequested)
        {
            CloseFile();
            call.Cancel();
            return;
        }

        // A chunk is arriving. Another request would make the server send its window again.
        if (_opened is not null && Host.BusyLinks.Contains(_sender.Path.Address)) OnProgress();
        RetryAfter(TickInterval, OnTick);
        if (Now - _lastActivity < RetryInterval) return;

        if (_opened is null) Open();
        else Continue();
    }

    private void OnProgress()
    {
        _lastActivity = Now;
        ExtendDeadline();
    }

    private void Open()
    {
        _lastActivity = Now;
        Servers.At(call.Address).Tell(new OpenBackup(settings.Cluster, settings.Group), Self);
    }

    private void Continue()
    {
        _lastActivity = Now;
        _sender.Tell(new ContinueBackup(_file!.Length), Self);
    }

    private void Attempt(ServerId? source, Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is IOException or ArgumentException or OperationRefusedException
            or DamagedSnapshotException or UnusableLogException)
        {
            CloseFile();
            var facts = e switch
            {
                DamagedSnapshotException =>
                    $"{source} did not send the snapshot that it announced ({e.Message.TrimEnd('.')}): the file may be damaged "
                    + "on its disk. Ask another server (--server).",
                DiskException disk => $"{disk.Message}. {disk.Advice}",
                _ => e.Message,
            };
            call.Fail($"{facts} No backup was made.", e);
        }
    }

    private void End(string problem)
    {
        CloseFile();   // First: the caller may look for the file as soon as the call ends.
        call.Refuse(problem);
    }

    private void CloseFile()
    {
        try
        {
            _file?.Dispose();
        }
        catch (DiskException e)
        {
            call.Fail($"The unfinished backup could not be removed: {e.Message}. Delete the file; it is not a backup.", e);
        }

        _file = null;
    }
}
