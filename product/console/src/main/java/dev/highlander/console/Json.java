package dev.highlander.console;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.console.internal.ConsoleJson;

/**
 * The console's JSON serialization: times are RFC 3339 in UTC with milliseconds, and an empty Optional is {@code null}.
 */
public final class Json {
    private Json() {}

    /** Serializes a document into a tree. */
    public static JsonNode tree(Object document) {
        return ConsoleJson.tree(document);
    }
}
