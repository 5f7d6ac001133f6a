using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Api;

/// <summary>A filter that gives a question which only the writer raises the form of all others.</summary>
public static class WriterQuestions
{
    public static async ValueTask<object?> AskAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        try
        {
            return await next(context);
        }
        catch (NotAllowedException question) when (question.IsQuestion)
        {
            return ApiResponses.Refused(Refusal.Of(question), context.HttpContext);
        }
    }
}
