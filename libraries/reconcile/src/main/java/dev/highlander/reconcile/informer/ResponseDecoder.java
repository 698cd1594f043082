package dev.highlander.reconcile.informer;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.core.util.RecyclerPool;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListMeta;
import io.fabric8.kubernetes.model.jackson.GoCompatibilityModule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decodes list responses and watch events directly into objects of one type, without an intermediate JSON tree. */
final class ResponseDecoder<T extends HasMetadata> {
    private static final Logger log = LoggerFactory.getLogger(ResponseDecoder.class);
    /** Jackson's default buffer pool is thread-local, which does not suit a virtual thread per watch. */
    private static final RecyclerPool<BufferRecycler> BUFFERS = JsonRecyclerPools.newBoundedPool(8);
    private static final ObjectMapper MAPPER = mapper(Omissions.NONE);
    private static final Map<Omissions, ObjectMapper> MAPPERS = new ConcurrentHashMap<>(
            Map.of(Omissions.NONE, MAPPER));

    /**
     * One page of a list.
     *
     * @param next the continue token; empty on the last page
     * @param selector the shard selector that the server applied; empty if none
     * @param unreadable the keys of objects that could not be decoded
     */
    record Page<T>(String revision, String next, String selector, List<T> items, List<String> unreadable) {}

    private final DecodedEventCache.Form<T> form;
    private final ObjectReader reader;

    /** Creates a decoder that skips the omitted fields. Decoded objects are shared and must not be modified. */
    ResponseDecoder(Class<T> type, Omissions omissions) {
        this.form = DecodedEventCache.Form.of(type, omissions);
        this.reader = MAPPERS.computeIfAbsent(omissions, ResponseDecoder::mapper).readerFor(type);
    }

    /** Configured like fabric8's mapper, except for the module that preserves mistyped values: servers send none. */
    private static ObjectMapper mapper(Omissions omissions) {
        ObjectMapper mapper = new ObjectMapper(new JsonFactoryBuilder().recyclerPool(BUFFERS).build())
                .registerModules(new JavaTimeModule(), new GoCompatibilityModule(), new CompactObjectsModule(),
                        new DeferredReaders())
                // Creating a deserializer takes milliseconds, and many kinds have no objects.
                .disable(DeserializationFeature.EAGER_DESERIALIZER_FETCH)
                .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        omissions.fields().forEach((type, fields) -> mapper.configOverride(type)
                .setIgnorals(JsonIgnoreProperties.Value.forIgnoredProperties(fields)));
        return mapper;
    }

    /** Reads a single object. */
    T object(byte[] bytes) throws IOException {
        return reader.readValue(ManagedFieldsStripper.cutFromObject(bytes));
    }

    /** Decodes a list page. If an object is unreadable, decodes the page again through JSON trees to skip it. */
    Page<T> page(byte[] bytes) throws IOException {
        try {
            return page(bytes, false);
        } catch (JsonMappingException e) {
            return page(bytes, true);
        }
    }

    private Page<T> page(byte[] bytes, boolean tolerant) throws IOException {
        List<String> unreadable = new ArrayList<>();
        ListMeta metadata = new ListMeta();
        List<T> items = new ArrayList<>();
        try (JsonParser parser = MAPPER.createParser(bytes)) {
            begin(parser, "a list");
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                JsonToken value = parser.nextToken();
                if (field.equals("metadata") && value == JsonToken.START_OBJECT) {
                    metadata = MAPPER.readValue(parser, ListMeta.class);
                } else if (field.equals("items") && value == JsonToken.START_ARRAY) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        if (tolerant) {
                            readItem(MAPPER.readTree(parser), items, unreadable);
                        } else {
                            items.add(reader.readValue(parser));
                        }
                    }
                } else {
                    parser.skipChildren();
                }
            }
        }
        if (metadata.getResourceVersion() == null) {
            throw new IOException("the response is not a list: it has no metadata.resourceVersion");
        }
        String selector = metadata.getShardInfo() == null ? null : metadata.getShardInfo().getSelector();
        return new Page<>(metadata.getResourceVersion(), requireNonNullElse(metadata.getContinue(), ""),
                requireNonNullElse(selector, ""), items, unreadable);
    }

    private void readItem(JsonNode object, List<T> items, List<String> unreadable) throws IOException {
        try {
            items.add(reader.readValue(MAPPER.writeValueAsBytes(object)));
        } catch (JsonMappingException e) {
            unreadable.add(NamespacedName.of(identity(object, e)).toString());
        }
    }

    /** Reads only the identity of an unreadable object. The log names the field, but not its value, which may be secret. */
    private T identity(JsonNode object, JsonMappingException failure) throws IOException {
        if (!(object.path("metadata") instanceof ObjectNode metadata) || !metadata.hasNonNull("name")) {
            throw failure;
        }
        T identity = reader.readValue(MAPPER.writeValueAsBytes(
                Map.of("metadata", metadata.retain("name", "namespace", "uid", "resourceVersion"))));
        log.error(
                "event=object-unreadable kind={} object={} field={} next=\"its changes are ignored until the field is corrected\"",
                identity.getKind(), NamespacedName.of(identity), failure.getPath().stream()
                        .map(step -> requireNonNullElse(step.getFieldName(), Integer.toString(step.getIndex())))
                        .collect(Collectors.joining(".")));
        return identity;
    }

    /**
     * Decodes a watch event.
     *
     * @throws ListWatch.ExpiredException if it reports that the resourceVersion is too old
     * @throws IOException if it reports another error, or is malformed
     */
    ListWatch.Change<T> event(byte[] bytes, int offset, int length) throws IOException {
        try {
            return DecodedEventCache.read(form, bytes, offset, length, this::decode);
        } catch (JsonMappingException e) {
            JsonNode event = MAPPER.readTree(bytes, offset, length);
            return new ListWatch.Change<>(type(event.path("type").asText()), identity(event.path("object"), e), false);
        }
    }

    private ListWatch.Change<T> decode(byte[] bytes, int offset, int length) throws IOException {
        String happened = null;
        T object = null;
        try (JsonParser parser = MAPPER.createParser(ManagedFieldsStripper.cut(bytes, offset, length))) {
            begin(parser, "a watch event");
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                parser.nextToken();
                switch (field) {
                    case "type" -> happened = parser.getText();
                    case "object" -> {
                        if (happened == null) {
                            throw new IOException("a watch event without its type before its object");
                        }
                        if (happened.equals("ERROR")) {
                            throw refusal(MAPPER.readTree(parser), 500, null);
                        }
                        object = reader.readValue(parser);
                    }
                    default -> parser.skipChildren();
                }
            }
        }
        if (happened == null || object == null) {
            throw new IOException("a watch event without type or object");
        }
        return new ListWatch.Change<>(type(happened), object);
    }

    /**
     * Converts an error response to an exception.
     *
     * @param code the HTTP status, used if the body has no code
     * @param retryAfter the {@code Retry-After} header, if any
     */
    static IOException refusal(byte[] body, int code, @Nullable String retryAfter) {
        JsonNode status;
        try {
            status = MAPPER.readTree(body);
        } catch (IOException ignored) {
            // Perhaps a proxy's error page. Use the HTTP status alone.
            status = null;
        }
        return refusal(status, code, retryAfter);
    }

    private static IOException refusal(@Nullable JsonNode status, int code, @Nullable String retryAfter) {
        int told = status == null ? code : status.path("code").asInt(code);
        String message = status == null ? "" : status.path("message").asText("");
        String text = message.isEmpty() ? "the API server answered " + told : message + " (" + told + ")";
        return switch (told) {
            case 404 -> new ListWatch.UnknownKindException(text);
            case 410 -> new ListWatch.ExpiredException(text);
            default -> new ListWatch.RejectedException(text, told, Duration.ofSeconds(
                    retryAfter != null && retryAfter.matches("[0-9]{1,9}")
                            ? Integer.parseInt(retryAfter)
                            : status == null ? 0 : status.path("details").path("retryAfterSeconds").asInt()));
        };
    }

    private static ListWatch.Type type(String text) throws IOException {
        return switch (text) {
            case "ADDED" -> ListWatch.Type.ADDED;
            case "MODIFIED" -> ListWatch.Type.MODIFIED;
            case "DELETED" -> ListWatch.Type.DELETED;
            case "BOOKMARK" -> ListWatch.Type.BOOKMARK;
            default -> throw new IOException("a watch event of the unknown type " + text);
        };
    }

    private static void begin(JsonParser parser, String what) throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw new IOException("expected " + what + ", which is a JSON object, found " + parser.currentToken());
        }
    }
}
