using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Undoes all that one person has decided since a time (docs/use/moderation.md). It has the rules for the decisions of the core.
/// Other features register their own <see cref="IUndoRule"/>.</summary>
internal sealed class RewindFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<Rewinding>().AddSingleton<RewindWriter>();
        services.AddSingleton<IUndoRule, AccountUndoing>().AddSingleton<IUndoRule, ChannelUndoing>();
        services.AddSingleton<IUndoRule, PostUndoing>().AddSingleton<IUndoRule, MoveUndoing>().AddSingleton<IUndoRule, QueueUndoing>();
        services.AddSingleton<IUndoRule, TopicUndoing>().AddSingleton<IUndoRule, FileUndoing>().AddSingleton<IUndoRule, RulesUndoing>();
        services.AddSingleton<IUndoRule, TextUndoing>().AddSingleton<IUndoRule, WarningUndoing>().AddSingleton<IUndoRule, NoteUndoing>();
        services.AddSingleton<IUndoRule, PlainUndo>().AddSingleton(new UndoWriter(DecisionProperty.Word, UndoWordAsync));
        services.AddSingleton(
            new Section(SectionGroup.System, 20, RewindModel.Address, () => T["Rewind.Title"])
            {
                Help = "/help/moderation#undoing",
                Under = "/moderation/log",
            }
        );
    }

    private static Task<Outcome> UndoWordAsync(UndoWork work, Reversal undo)
    {
        var (word, effect) = WordList.Read(undo.Before);
        return work.Service<WordList>().DecideAsync(work.User, word, effect, work.Reason, CancellationToken.None);
    }
}
