using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Polls (docs/use/polls.md). Daemons must know the tables, because they erase them with their post.
public static partial class CoreTables
{
    /// <summary>The longest list of choices of a poll, and of their ids in a vote, in characters.</summary>
    private const int MaxPollChoices = 16_000,
        MaxVotedChoices = 1650;

    public static readonly Table Poll = new()
    {
        Name = "poll",
        Step = 16,
        Columns =
        [
            Id("post_id"),
            Id("author_id"),
            Text("kind", 10, TextForm.Word),
            Text("question", 255, TextForm.Name).Words().OrNull(),
            Text("choices", MaxPollChoices).Words().OrNull(),
            Flag("multiple"),
            Number("max_choices", ushort.MaxValue),
            Number("closes_at", long.MaxValue),
            Number("voters", int.MaxValue),
        ],
        Key = ["post_id"],
        Owner = "author_id",
        Needs = (Right.EditPost, "post_id"),
        Place = Place.Post("post_id"),
        Export = new("poll") { OmitsErased = true },
        Erasure = [new(Erasure.Post, "post_id")],
        Move = Move.WithPost("post_id", "kind"),
        Followed = ["post_id"],
        Grants = Table.Never,
    };

    public static readonly Table Vote = VotesIn("vote", Place.Post("post_id"), new("vote") { OmitsErased = true });

    /// <summary>The change of a result would reveal a vote. So nothing but its owner can change one: no import replaces it, and it stays
    /// when the account is closed.</summary>
    public static readonly Table SecretVote = VotesIn("secret_vote", Place.Internal, null);

    private static Table VotesIn(string name, Place place, Export? export) =>
        new()
        {
            Name = name,
            Step = 16,
            Columns = [Id("post_id"), Id("author_id"), Text("choices", MaxVotedChoices, TextForm.Line).Copy()],
            Key = ["post_id", "author_id"],
            Owner = "author_id",
            Place = place,
            Export = export,
            Erasure = [new(Erasure.Post, "post_id")],
            Move = Move.WithPost("post_id", "author_id"),
            Followed = ["post_id", "author_id"],
            Grants = Table.Never,
        };
}
