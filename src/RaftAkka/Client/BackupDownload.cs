using System.Globalization;
using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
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
internal sealed class BackupDownload(BackupCall call, RaftClientSettings settings, IServers servers) : UntypedActor
{
    /// <summary>How often the actor checks whether to repeat its request, or to give up.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan RetryInterval = 2 * ContinueBackup.ResendInterval;

    private BackupFile? _file;
    private ICancelable _timer = Cancelable.CreateCanceled();
    private IActorRef _sender = ActorRefs.Nobody;
    private TimeSpan _lastProgress;
    private TimeSpan _lastRequest;
    private string _lastRefusal = "";

    public static Props Props(BackupCall call, RaftClientSettings settings, IServers servers) =>
        Akka.Actor.Props.Create(() => new BackupDownload(call, settings, servers))
            .WithDispatcher(SnapshotWriter.Dispatcher);

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        _lastProgress = Now;
        _timer = Context.System.Scheduler.TellEvery(TickInterval, Self, Tick.Instance);
        Attempt(source: null, () =>
        {
            _file = call.OpenFile();
            Open();
        });
    }

    protected override void PostStop()
    {
        _timer.Cancel();
        _sender.Tell(new DisconnectClient(), Self);
        CloseFile();

        // Without effect if the call has ended already.
        call.Refuse("The client was stopped before the backup was complete; no part of it remains.");
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case BackupOpened opened: OnOpened(opened); break;
            case ClientRefused refused: OnRefusedOpening(refused); break;
            case Tick: OnTick(Open); break;
            default: Unhandled(message); break;
        }
    }

    private void Receiving(BackupOpened opened, object message)
    {
        switch (message)
        {
            case BackupChunk received: OnChunk(opened, received); break;
            case BackupOpened another: OnOpenedAgain(another); break;
            case ClientRefused refused: OnRefused(refused); break;
            case Tick:
                // A chunk is arriving. Another request would make the server send its window again.
                if (RaftHost.Of(Context.System).BusyLinks.Contains(_sender.Path.Address)) _lastProgress = Now;
                OnTick(Continue);
                break;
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
        _lastProgress = Now;
        Become(message => Receiving(opened, message));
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
            _lastProgress = Now;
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
        Context.Stop(Self);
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
        if (refused.IsWorking) _lastProgress = Now;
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

    private void OnTick(Action repeatRequest)
    {
        if (call.Stop.IsCancellationRequested)
        {
            CloseFile();
            call.Cancel();
            Context.Stop(Self);
        }
        else if (Now - _lastProgress >= call.IdleTimeout)
        {
            End(DescribeTimeout());
        }
        else if (Now - Later(_lastRequest, _lastProgress) >= RetryInterval)
        {
            repeatRequest();
        }
    }

    private void Open()
    {
        _lastRequest = Now;
        servers.At(call.Address).Tell(new OpenBackup(settings.Cluster, settings.Group), Self);
    }

    private void Continue()
    {
        _lastRequest = Now;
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
            Context.Stop(Self);
        }
    }

    private void End(string problem)
    {
        CloseFile();   // First: the caller may look for the file as soon as the call ends.
        call.Refuse(problem);
        Context.Stop(Self);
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

    private string DescribeTimeout()
    {
        var seconds = call.IdleTimeout.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);
        return $"The server at {call.Address} sent nothing for {seconds} s. No backup was made, and no part of it remains. "
            + $"{_lastRefusal}{(_lastRefusal.Length > 0 ? ". " : "")}It is safe to try again, or to ask another server."
            + RaftHost.Of(Context.System).Dials.NoteOn(call.Address);
    }

    private static TimeSpan Later(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private sealed class Tick
    {
        public static readonly Tick Instance = new();
    }
}
