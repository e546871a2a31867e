using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Notes;

public sealed record GetText : IQuery<Versioned>;
public sealed record Versioned(string Text, long Version);
public sealed record Edit(string Text, long IfVersion) : ICommand<long>;
public sealed record Publish : ICommand<long>;

public sealed record Edited(string Text);
public sealed record Submitted;
public sealed record Published;
public sealed record Rejected;

public sealed record Review;
public sealed record NoteState(string Text);

public sealed class Note : Aggregate<NoteState>
{
    public Note() : base(new NoteState(""))
    {
        HandleQuery<GetText, Versioned>((note, _, context) => new(note.Text, context.Version));
        Handle<Edit, long>((_, edit, context) => edit.IfVersion != context.Version
            ? Refuse("changed", "Somebody else has changed the note.")
            : Store(new Edited(edit.Text)).ThenAnswer((_, version) => version));

        Handle<Publish, long>((_, _, context) => Store(new Submitted())
            .Send<Note>(context.Id, new Review()).ThenAnswer((_, version) => version));
        HandleMessage<Review>((note, _) => Store(note.Text is "" ? new Rejected() : new Published()));
    }

    protected override NoteState Apply(NoteState state, object stored) =>
        stored is Edited edited ? new(edited.Text) : state;
}
