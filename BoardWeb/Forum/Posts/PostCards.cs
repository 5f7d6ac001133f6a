using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The posts of a page as one reader gets them. Writing them needs no further reading.</summary>
public abstract class PostCards
{
    /// <param name="which">Indexes of the posts.</param>
    public abstract void AddTo(PageWriter page, Range which);

    /// <summary>Cards that other readers get too.</summary>
    internal sealed class Kept(HtmlFragment[] cards) : PostCards
    {
        public override void AddTo(PageWriter page, Range which) => page.Add(cards[which]);
    }

    /// <summary>Cards that are written once, directly into their page.</summary>
    internal sealed class Direct(PostCard[] cards, IPostPart[] parts, DateTimeOffset now) : PostCards
    {
        public override void AddTo(PageWriter page, Range which)
        {
            foreach (var card in cards.AsSpan(which))
                card.AddTo(page.Html, parts, now);
        }
    }
}
