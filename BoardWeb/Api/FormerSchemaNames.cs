using Microsoft.OpenApi;

namespace Connect.BoardWeb.Api;

/// <summary>Names that schemas of the OpenAPI document had in an earlier release. Programs may still refer to them.</summary>
internal static class FormerSchemaNames
{
    private static readonly (string Former, string Current)[] Names =
    [
        ("AttentionBody", "NotificationLevelBody"),
        ("AttentionChanged", "NotificationsChanged"),
        ("AttentionItem", "TopicStatusItem"),
        ("HereChanged", "PresenceVisibilityChanged"),
        ("HereChoiceBody", "PresenceVisibilityBody"),
        ("HereChoiceItem", "PresenceVisibilityItem"),
        ("HereItem", "TopicReadersItem"),
        ("HerePerson", "PresentPerson"),
        ("HookBody", "WebhookBody"),
        ("HookChanged", "WebhookChanged"),
        ("HookDeliveryItem", "WebhookDeliveryItem"),
        ("HookItem", "WebhookItem"),
        ("HookSecretItem", "WebhookSecretItem"),
        ("ListingOfHookDeliveryItem", "ListingOfWebhookDeliveryItem"),
        ("ListingOfHookItem", "ListingOfWebhookItem"),
        ("ListingOfWaitingItem", "ListingOfHeldPostItem"),
        ("NewHookBody", "NewWebhookBody"),
        ("Refusal", "RefusedObject"),
        ("WaitingItem", "HeldPostItem"),
    ];

    public static void AddTo(OpenApiDocument document)
    {
        foreach (var (former, current) in Names)
            document.AddComponent<IOpenApiSchema>(
                former,
                new OpenApiSchema
                {
                    Description = $"An earlier name of {current}.",
                    Deprecated = true,
                    AllOf = [new OpenApiSchemaReference(current, document)],
                }
            );
    }
}
