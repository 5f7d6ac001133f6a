using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Data;

public static class OpenReports
{
    /// <summary>An SQL condition: the report <c>r</c> is not closed, and neither it nor its post is removed.</summary>
    public static readonly string Condition =
        $"{PublicContent.Without("r.id", DecisionProperty.Handled)} AND {Removal.Spares("r")} AND {PublicContent.NotRemoved("r.post_id")}";
}
