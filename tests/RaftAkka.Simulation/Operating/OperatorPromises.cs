namespace RaftAkka.Simulation.Operating;

/// <summary>What must hold for an operator who moves volumes around, and follows the advice.</summary>
internal static class OperatorPromises
{
    public const string CopyIsApart = "a copy leads nobody to the original";
    public const string OriginalIsUndisturbed = "a copy never disturbs the original";
    public const string ForeignDataStays = "no repair deletes data of another cluster";

    public const string NoTwin = "no advice founds a twin";
    public const string SplitEnds = "one side of a split stops, and both say so";

    public const string RepairIsHarmless = "a repair never lowers what the cluster survives";

    public const string ToleranceIsTrue = "the cluster survives the failures that its status tolerates";
    public const string NobodyIsHidden = "no answer hides another from the status";
    public const string ContradictionIsNamed = "the status names a contradicted server";

    public const string AdviceHelps = "the advice leads to full strength";
    public const string WritesStay = "no acknowledged write is lost without a warning";
}
