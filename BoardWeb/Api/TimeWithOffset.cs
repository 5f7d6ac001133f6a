using System.Text.Json;
using System.Text.Json.Serialization;

namespace Connect.BoardWeb.Api;

/// <summary>Refuses a time without an offset, which would be read in the zone of the machine. A date alone means 00:00 UTC.</summary>
public sealed class TimeWithOffset : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDateTime() switch
        {
            { Kind: not DateTimeKind.Unspecified } => reader.GetDateTimeOffset(),
            var day when !reader.GetString()!.Contains('T') => new(day, TimeSpan.Zero),
            _ => throw new JsonException(null, new TimeZoneNotFoundException()),
        };

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);
}
