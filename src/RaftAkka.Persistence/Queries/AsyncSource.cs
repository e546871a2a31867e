using Akka.Streams;
using Akka.Streams.Stage;
using Akka.Streams.Supervision;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// A source of an asynchronous sequence. It looks one element ahead, so it starts at once and completes
/// without further demand, as Akka's queries must.
/// </summary>
internal sealed class AsyncSource<T> : GraphStage<SourceShape<T>>
{
    private readonly Func<Decider, CancellationToken, IAsyncEnumerable<T>> _start;
    private readonly Outlet<T> _out = new("RaftQuery.out");

    /// <param name="start">Starts the sequence. It gets the stream's supervision strategy.</param>
    public AsyncSource(Func<Decider, CancellationToken, IAsyncEnumerable<T>> start) =>
        (_start, Shape) = (start, new SourceShape<T>(_out));

    public override SourceShape<T> Shape { get; }

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) => new Logic(
        this,
        inheritedAttributes.GetAttribute<ActorAttributes.SupervisionStrategy>()?.Decider
            ?? Deciders.StoppingDecider);

    private sealed class Logic : OutGraphStageLogic, IDisposable
    {
        private readonly AsyncSource<T> _stage;
        private readonly CancellationTokenSource _stop = new();
        private readonly IAsyncEnumerator<T> _elements;
        private readonly Action<Task<bool>> _moved;
        private bool _hasElement;

        public Logic(AsyncSource<T> stage, Decider decider)
            : base(stage.Shape)
        {
            _stage = stage;
            _elements = stage._start(decider, _stop.Token).GetAsyncEnumerator(_stop.Token);
            _moved = GetAsyncCallback<Task<bool>>(moved => OnMoved(new ValueTask<bool>(moved)));
            SetHandler(stage._out, this);
        }

        public override void PreStart() => Move();

        public override void OnPull()
        {
            if (!_hasElement) return;

            _hasElement = false;
            Push(_stage._out, _elements.Current);
            Move();
        }

        public override void PostStop() => Dispose();

        // The sequence owns nothing but its open call.
        public void Dispose()
        {
            _stop.Cancel();
            _stop.Dispose();
        }

        private void Move()
        {
            var move = _elements.MoveNextAsync();
            if (move.IsCompleted) OnMoved(move);
            else move.AsTask().ContinueWith(
                moved =>
                {
                    _ = moved.Exception;   // A stage that has stopped does not look at it.
                    _moved(moved);
                },
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }

        private void OnMoved(ValueTask<bool> move)
        {
            try
            {
                _hasElement = move.GetAwaiter().GetResult();
            }
            catch (Exception e)
            {
                FailStage(e);
                return;
            }

            if (!_hasElement) CompleteStage();
            else if (IsAvailable(_stage._out)) OnPull();
        }
    }
}
