namespace RaftAkka.Typed.Shapes;

/// <summary>
/// A converter of ours whose values are not compared by their fields. A reference to an actor, for example,
/// comes back as another class that reaches the same actor.
/// </summary>
internal interface IExactConverter
{
    /// <summary>Why the converter cannot write a value; null if it can.</summary>
    Loss? LossOf(object value);

    /// <summary>Whether a copy that another serializer has made stands for its original.</summary>
    bool AreSame(object original, object copy) => original.Equals(copy);
}
