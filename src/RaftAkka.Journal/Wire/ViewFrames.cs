using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Wire;

/// <summary>Converts the requests of views to and from their <see cref="RequestFrame"/>s.</summary>
internal static class ViewFrames
{
    /// <returns>Null if the request belongs to another feature.</returns>
    public static RequestFrame? Encode(JournalRequest request) => request switch
    {
        RegisterView add =>
            Of(FrameKind.RegisterView, add.Name) with { N5 = add.Token, Data = add.Selection },
        EndSearch end => Of(FrameKind.EndSearch, end.Name) with
        {
            N1 = end.HasGaps ? 1 : 0,
            N5 = end.Token,
            Data = end.Selection,
        },
        ReportCopy report => OfReport(report),
        ForgetCopy forget => Of(FrameKind.ForgetCopy, forget.Name) with { Data = forget.Copy },
        RemoveView remove => Of(FrameKind.RemoveView, remove.Name) with { Data = remove.Selection },
        SkipViewEvent skip =>
            Of(FrameKind.SkipViewEvent, skip.Name) with { N1 = skip.Offset, N2 = skip.CoversLater ? 1 : 0 },
        DecideSkip decide => Of(FrameKind.SkipViewEvent, decide.Name) with
        {
            N1 = decide.Offset,
            N3 = (long)decide.Outcome,
            Data = Encoding.UTF8.GetBytes(decide.Code),
        },
        ListSkips list => Of(FrameKind.ListSkips) with { Data = list.After },
        ReleaseEvents release => Of(FrameKind.ReleaseEvents) with { N1 = release.After },
        BeginViewPurge => Of(FrameKind.BeginViewPurge),
        DropNotices drop => Of(FrameKind.DropNotices) with { N2 = drop.Through },
        ImportViews import => Of(FrameKind.ImportViews) with
        {
            Level = import.HasSkips ? RequestFrame.LevelOfCatalog : default,
            N5 = import.Token,
            Data = import.Pairs.Bytes,
        },
        ReadView read => Of(FrameKind.ReadView, read.Name) with
        {
            N1 = read.After,
            N2 = read.Position.BegunAt,
            N3 = read.Position.Offset,
            N4 = read.Position.Hash,
            N5 = read.Position.Token,
            Data = read.Selection,
        },
        FindDeleted find => Of(FrameKind.FindDeleted, find.From.Id) with
        {
            N1 = find.From.After,
            N2 = find.From.Counted,
            Data = find.Selection,
        },
        ListViews list => Of(FrameKind.ListViews) with { Data = list.After },
        ExportViews export => Of(FrameKind.ExportViews) with { Data = export.After },
        _ => null,
    };

    /// <returns>Null if the request belongs to another feature.</returns>
    public static JournalRequest? Decode(in RequestFrame frame) => frame.Kind switch
    {
        FrameKind.RegisterView => new RegisterView(frame.Name, Selection: frame.Data, Token: frame.N5),
        FrameKind.EndSearch =>
            new EndSearch(frame.Name, Selection: frame.Data, Token: frame.N5, HasGaps: frame.N1 > 0),
        FrameKind.ReportCopy => ReportOf(frame),
        FrameKind.ForgetCopy => new ForgetCopy(frame.Name, Copy: frame.Data),
        FrameKind.RemoveView => new RemoveView(frame.Name, Selection: frame.Data),
        FrameKind.SkipViewEvent when frame.Data.IsEmpty =>
            new SkipViewEvent(frame.Name, Offset: frame.N1, CoversLater: frame.N2 > 0),
        FrameKind.SkipViewEvent => new DecideSkip(
            frame.Name, Offset: frame.N1, Encoding.UTF8.GetString(frame.Data.Span), (SkipOutcome)frame.N3),
        FrameKind.ListSkips => new ListSkips(After: frame.Data),
        FrameKind.ReleaseEvents => new ReleaseEvents(After: frame.N1),
        FrameKind.BeginViewPurge => new BeginViewPurge(),
        FrameKind.DropNotices => new DropNotices(Through: frame.N2),
        FrameKind.ImportViews => new ImportViews(new PairPage(frame.Data), Token: frame.N5)
        {
            HasSkips = frame.Level == RequestFrame.LevelOfCatalog,
        },
        FrameKind.ReadView => new ReadView(
            frame.Name, Selection: frame.Data,
            new ViewPosition(Token: frame.N5, BegunAt: frame.N2, Offset: frame.N3, Hash: frame.N4),
            After: frame.N1),
        FrameKind.FindDeleted =>
            new FindDeleted(Selection: frame.Data, new(frame.Name, After: frame.N1, Counted: frame.N2)),
        FrameKind.ListViews => new ListViews(After: frame.Data),
        FrameKind.ExportViews => new ExportViews(After: frame.Data),
        _ => null,
    };

    /// <exception cref="InvalidDataException">The command is invalid.</exception>
    public static void Check(NamedViewCommand command)
    {
        if (!ProjectionRecord.IsName(command.Name.Span))
            throw new InvalidDataException("a view's name is empty, too long, or has other characters");
        if (command is ReportCopy report && !ProjectionRecord.IsName(report.Copy.Span))
            throw new InvalidDataException("a copy's id is empty, too long, or has other characters");
        if (command is DecideSkip decide
            && (decide.Code.Length > ViewSkip.CodeLengthMax || !Enum.IsDefined(decide.Outcome)))
            throw new InvalidDataException("a skip's code is too long, or its outcome is unknown");

        if (command is RegisterView register) ViewSelection.Decode(register.Selection.Span);
        if (command is EndSearch end) ViewSelection.Decode(end.Selection.Span);
        if (command is RemoveView remove) ViewSelection.Decode(remove.Selection.Span);
    }

    private static RequestFrame Of(FrameKind kind, ReadOnlyMemory<byte> name = default) =>
        new(kind, Source.All, name);

    private static RequestFrame OfReport(ReportCopy report)
    {
        using var data = new Packer();
        data.Bytes(report.Copy.Span).Raw(report.Report.Encode());
        return Of(FrameKind.ReportCopy, report.Name) with
        {
            N1 = report.HasNewFolder ? 1 : 0,
            Data = data.ToArray(),
        };
    }

    private static ReportCopy ReportOf(in RequestFrame frame)
    {
        var data = new Unpacker(frame.Data.Span);
        var copy = data.BytesOf(frame.Data);
        return new ReportCopy(frame.Name, copy, CopyReport.Decode(data.Rest), HasNewFolder: frame.N1 > 0);
    }
}
