package dev.highlander.controlplane.apiserver.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Encodes the OpenAPI v2 document as protobuf, the only form that kubectl and other Go clients request. Without it,
 * {@code kubectl apply} rejects manifests of {@code kind: List}.
 *
 * <p>The messages and field numbers are a subset of {@code OpenAPIv2.proto} in github.com/google/gnostic.
 */
final class ProtobufDocument {
    private static final String EXTENSION = "x-";
    /** The HTTP methods of a PathItem in field order, starting at field 2. */
    private static final List<String> METHODS = List.of("get", "put", "post", "delete", "options", "head", "patch");

    private ProtobufDocument() {}

    static byte[] of(JsonNode document) {
        ProtobufWriter info = new ProtobufWriter().text(1, document.at("/info/title"))
                .text(2, document.at("/info/version"));
        ProtobufWriter paths = named(2, document.path("paths"), ProtobufDocument::path);
        return new ProtobufWriter().text(1, document.path("swagger")).message(2, info).message(8, paths)
                .message(9, named(1, document.path("definitions"), ProtobufDocument::schema)).bytes();
    }

    /** Encodes a map as a repeated field of name and value pairs. */
    private static ProtobufWriter named(int field, JsonNode map, Function<JsonNode, ProtobufWriter> value) {
        ProtobufWriter message = new ProtobufWriter();
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            message.message(field,
                    new ProtobufWriter().text(1, entry.getKey()).message(2, value.apply(entry.getValue())));
        }
        return message;
    }

    private static ProtobufWriter path(JsonNode path) {
        ProtobufWriter message = new ProtobufWriter();
        for (int i = 0; i < METHODS.size(); i++) {
            JsonNode operation = path.path(METHODS.get(i));
            if (operation.isObject()) {
                message.message(2 + i, operation(operation));
            }
        }
        path.path("parameters").forEach(parameter -> message.message(9, parameter(parameter)));
        return message;
    }

    private static ProtobufWriter operation(JsonNode operation) {
        ProtobufWriter message = new ProtobufWriter().text(3, operation.path("description"))
                .text(5, operation.path("operationId")).texts(6, operation.path("produces"))
                .texts(7, operation.path("consumes"));
        operation.path("parameters").forEach(parameter -> message.message(8, parameter(parameter)));
        message.message(9, named(1, operation.path("responses"), ProtobufDocument::response));
        return extensions(message, 13, operation);
    }

    /** Encodes a parameter as nested oneofs: body or non-body, and for the latter its location. */
    private static ProtobufWriter parameter(JsonNode parameter) {
        ProtobufWriter kind;
        if (parameter.path("in").asText().equals("body")) {
            ProtobufWriter body = new ProtobufWriter().text(1, parameter.path("description"))
                    .text(2, parameter.path("name")).text(3, parameter.path("in")).flag(4, parameter.path("required"))
                    .message(5, schema(parameter.path("schema")));
            kind = new ProtobufWriter().message(1, body);
        } else {
            boolean inQuery = parameter.path("in").asText().equals("query");
            // A query parameter has the additional field allow_empty_value, which shifts the later numbers.
            int type = inQuery ? 6 : 5;
            ProtobufWriter simple = new ProtobufWriter().flag(1, parameter.path("required"))
                    .text(2, parameter.path("in")).text(3, parameter.path("description"))
                    .text(4, parameter.path("name")).text(type, parameter.path("type"))
                    .text(type + 1, parameter.path("format")).flag(type + 14, parameter.path("uniqueItems"));
            kind = new ProtobufWriter().message(2, new ProtobufWriter().message(inQuery ? 3 : 4, simple));
        }
        return new ProtobufWriter().message(1, kind);
    }

    private static ProtobufWriter response(JsonNode response) {
        ProtobufWriter message = new ProtobufWriter().text(1, response.path("description"));
        if (response.has("schema")) {
            message.message(2, new ProtobufWriter().message(1, schema(response.path("schema"))));
        }
        return new ProtobufWriter().message(1, message);
    }

    private static ProtobufWriter schema(JsonNode schema) {
        ProtobufWriter message = new ProtobufWriter().text(1, schema.path("$ref")).text(2, schema.path("format"))
                .text(3, schema.path("title")).text(4, schema.path("description"));
        if (schema.has("default")) {
            message.message(5, any(schema.path("default")));
        }
        message.number(6, schema.path("multipleOf")).number(7, schema.path("maximum"))
                .flag(8, schema.path("exclusiveMaximum")).number(9, schema.path("minimum"))
                .flag(10, schema.path("exclusiveMinimum")).integer(11, schema.path("maxLength"))
                .integer(12, schema.path("minLength")).text(13, schema.path("pattern"))
                .integer(14, schema.path("maxItems")).integer(15, schema.path("minItems"))
                .flag(16, schema.path("uniqueItems")).integer(17, schema.path("maxProperties"))
                .integer(18, schema.path("minProperties")).texts(19, schema.path("required"));
        schema.path("enum").forEach(value -> message.message(20, any(value)));
        JsonNode additional = schema.path("additionalProperties");
        if (additional.isObject()) {
            message.message(21, new ProtobufWriter().message(1, schema(additional)));
        } else if (additional.isBoolean()) {
            message.message(21, new ProtobufWriter().flag(2, additional));
        }
        if (schema.has("type")) {
            message.message(22, new ProtobufWriter().text(1, schema.path("type")));
        }
        if (schema.has("items")) {
            message.message(23, new ProtobufWriter().message(1, schema(schema.path("items"))));
        }
        schema.path("allOf").forEach(part -> message.message(24, schema(part)));
        if (schema.has("properties")) {
            message.message(25, named(1, schema.path("properties"), ProtobufDocument::schema));
        }
        return extensions(message, 31, schema);
    }

    private static ProtobufWriter extensions(ProtobufWriter message, int field, JsonNode holder) {
        for (Map.Entry<String, JsonNode> entry : holder.properties()) {
            if (entry.getKey().startsWith(EXTENSION)) {
                message.message(field, new ProtobufWriter().text(1, entry.getKey()).message(2, any(entry.getValue())));
            }
        }
        return message;
    }

    /** Encodes an {@code Any}, whose {@code yaml} field also accepts JSON. */
    private static ProtobufWriter any(JsonNode value) {
        return new ProtobufWriter().text(2, value.toString());
    }
}
