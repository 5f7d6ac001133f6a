using System.Reflection;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Web.Fragments;

public static class Placeholders
{
    /// <param name="value">The request, or one of the <see cref="PageShape.Values"/> if the page has a shape.</param>
    public static Placeholders<TValue> PlaceholdersOf<TValue>(this HttpContext context, TValue value)
        where TValue : class => new(context, value);
}

/// <summary>
/// Lets a view write what differs between the pages that share a <see cref="PageFrame"/>. Each function runs again for each of these pages,
/// with that page's value. So it must use only its parameters, and the view must not examine or transform the result, which can be a
/// marker. On a page without a frame, the function runs at once.
/// </summary>
public sealed class Placeholders<TValue>(HttpContext context, TValue value)
    where TValue : class
{
    private readonly PlaceholderList? _list = context.Features.Get<PlaceholderList>();

    /// <summary>A text, which is encoded. Null is empty.</summary>
    public string Text<TText>(Func<TValue, TText> text) => Text(text, 0, static (text, value, _) => text(value));

    /// <summary>The same for one item of a list.</summary>
    public string Text<TText>(int index, Func<TValue, int, TText> text) => Text(text, index, static (text, value, i) => text(value, i));

    /// <summary>Markup.</summary>
    public HtmlString Html(Action<PageWriter, TValue> write) =>
        Html(write, Guid.Empty, static (write, page, value, _) => write(page, value));

    /// <summary>Markup about one subject, whose id is part of the frame.</summary>
    public HtmlString Html(Guid subject, Action<PageWriter, TValue, Guid> write) =>
        Html(write, subject, static (write, page, value, id) => write(page, value, id));

    /// <summary>A captured variable would show the first reader's data to all others.</summary>
    private static void CheckCapturesNothing(Delegate function)
    {
        if (function.Target?.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is { Length: > 0 })
            throw new ArgumentException("The function of a placeholder must use only its parameters.", nameof(function));
    }

    private static Action<PageWriter> TextPlaceholder<TFunction, TText>(
        TFunction text,
        int index,
        Func<TFunction, TValue, int, TText> call
    ) => page => page.Html.Add($"{call(text, page.ValueOf<TValue>(), index)?.ToString()}");

    private static Action<PageWriter> HtmlPlaceholder<TFunction>(
        TFunction write,
        Guid subject,
        Action<TFunction, PageWriter, TValue, Guid> call
    ) => page => call(write, page, page.ValueOf<TValue>(), subject);

    private string Text<TFunction, TText>(TFunction text, int index, Func<TFunction, TValue, int, TText> call)
        where TFunction : Delegate
    {
        if (_list is null)
            return call(text, value, index)?.ToString() ?? "";
        CheckCapturesNothing(text);
        return _list.Add(TextPlaceholder(text, index, call));
    }

    private HtmlString Html<TFunction>(TFunction write, Guid subject, Action<TFunction, PageWriter, TValue, Guid> call)
        where TFunction : Delegate
    {
        if (_list is not null)
        {
            CheckCapturesNothing(write);
            return new(_list.Add(HtmlPlaceholder(write, subject, call)));
        }
        var page = new PageWriter(context, new(null, [], []));
        call(write, page, value, subject);
        return new(page.Html.Take());
    }
}
