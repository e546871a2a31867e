using PrettyPrompt;
using PrettyPrompt.Completion;
using PrettyPrompt.Consoles;
using PrettyPrompt.Documents;

namespace RaftAkka.Tool.Shell;

/// <summary>Lets PrettyPrompt behave like a Unix shell: Tab completes a word or lists the choices, and Ctrl-D ends the input.</summary>
/// <param name="choicesAfter">The words that can follow the given ones.</param>
internal sealed class LineEditor(Func<string[], IEnumerable<string>> choicesAfter) : PromptCallbacks
{
    private static readonly KeyPress ListChoices = new(new ConsoleKeyInfo(' ', ConsoleKey.Spacebar, false, false, control: true));

    // PrettyPrompt has no action for this key, whereas Tab would indent the line.
    private static readonly KeyPress CompleteWord = new(new ConsoleKeyInfo('\0', ConsoleKey.Select, false, false, false));

    /// <summary>Returns a function that reads the next line, or null at the end. The history stays in memory: it has values.</summary>
    public Func<string?> Reader(string prompt, IConsole terminal)
    {
        var editor = new Prompt(callbacks: this, console: terminal, configuration: new PromptConfiguration(prompt: prompt));
        return () => editor.ReadLineAsync().GetAwaiter().GetResult() is not KeyPressCallbackResult and var line ? line.Text : null;
    }

    protected override IEnumerable<(KeyPressPattern Pattern, KeyPressCallbackAsync Callback)> GetKeyPressCallbacks() =>
    [
        (new KeyPressPattern(ConsoleModifiers.Control, ConsoleKey.D),
            (text, _, _) => Task.FromResult(text.Length == 0 ? new KeyPressCallbackResult("", null) : null)),
    ];

    protected override Task<KeyPress> TransformKeyPressAsync(
        string text, int caret, KeyPress keyPress, CancellationToken cancellationToken) => Task.FromResult(
        keyPress.ConsoleKeyInfo.Key != ConsoleKey.Tab ? keyPress : Choices(text, caret).Length > 1 ? ListChoices : CompleteWord);

    protected override Task<(string Text, int Caret)> FormatInput(
        string text, int caret, KeyPress keyPress, CancellationToken cancellationToken)
    {
        if (keyPress != CompleteWord || Choices(text, caret) is not [var word]) return Task.FromResult((text, caret));

        var completed = $"{text[..WordStart(text, caret)]}{word} ";
        return Task.FromResult((completed + text[caret..], completed.Length));
    }

    protected override Task<IReadOnlyList<CompletionItem>> GetCompletionItemsAsync(
        string text, int caret, TextSpan spanToBeReplaced, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<CompletionItem>>([.. Choices(text, caret).Select(word => new CompletionItem(word))]);

    // An open list would take the Enter that ends the line.
    protected override Task<bool> ShouldOpenCompletionWindowAsync(
        string text, int caret, KeyPress keyPress, CancellationToken cancellationToken) => Task.FromResult(false);

    private string[] Choices(string text, int caret)
    {
        var start = WordStart(text, caret);
        var before = text[..start].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return [.. choicesAfter(before).Where(word => word.StartsWith(text[start..caret], StringComparison.Ordinal))];
    }

    private static int WordStart(string text, int caret) => text.AsSpan(0, caret).LastIndexOf(' ') + 1;
}
