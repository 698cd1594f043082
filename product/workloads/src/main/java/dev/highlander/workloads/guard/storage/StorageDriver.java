package dev.highlander.workloads.guard.storage;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An entry of the catalogue {@code drivers.yaml}, which explains the fields.
 *
 * @param least of the expected time of a detach and an attach; like {@code most}, zero if it is not known
 */
public record StorageDriver(String name, String storage, boolean exclusive, Duration least, Duration most,
        Map<String, String> unfencedIf, boolean refusesSecond, Map<String, String> attachesTwiceIf,
        boolean heldWhileAlive, String note, String evidence, String source) {
    /** All entries, in the file's order. */
    public static final List<StorageDriver> CATALOGUE = load();

    /** The entry for a driver. Operators such as Rook put a prefix before the name, but only its exact name makes a driver exclusive. */
    public static Optional<StorageDriver> named(String name) {
        return CATALOGUE.stream()
                .filter(entry -> entry.name.equals(name) || (!entry.exclusive && name.endsWith("." + entry.name)))
                .findFirst();
    }

    /** The first of a volume's attributes with which this driver does not fence, as {@code key=value}. */
    Optional<String> unsafeAttribute(Map<String, String> attributes) {
        return firstMatch(unfencedIf, attributes);
    }

    /** Whether the driver is known to refuse a volume with these attributes to a node while another one has it. */
    boolean refusesSecondAttachment(Map<String, String> attributes) {
        return refusesSecond && firstMatch(attachesTwiceIf, attributes).isEmpty();
    }

    private static Optional<String> firstMatch(Map<String, String> rules, Map<String, String> attributes) {
        for (Map.Entry<String, String> rule : rules.entrySet()) {
            for (Map.Entry<String, String> attribute : attributes.entrySet()) {
                if (attribute.getKey().equalsIgnoreCase(rule.getKey())
                        && String.valueOf(attribute.getValue()).matches("(?i)" + rule.getValue())) {
                    return Optional.of(attribute.getKey() + "=" + attribute.getValue());
                }
            }
        }
        return Optional.empty();
    }

    private static List<StorageDriver> load() {
        try (InputStream file = requireNonNull(StorageDriver.class.getResourceAsStream("drivers.yaml"))) {
            return new KubernetesSerialization().unmarshal(file, JsonNode.class).required("drivers").valueStream()
                    .map(StorageDriver::parse).toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the catalogue of storage drivers", e);
        }
    }

    private static StorageDriver parse(JsonNode entry) {
        return new StorageDriver(entry.required("name").asText(), entry.required("storage").asText(),
                entry.path("exclusive").asBoolean(), Duration.ofSeconds(entry.at("/seconds/0").asLong()),
                Duration.ofSeconds(entry.at("/seconds/1").asLong()), patterns(entry.path("unfencedIf")),
                entry.path("refusesSecond").asBoolean(), patterns(entry.path("attachesTwiceIf")),
                entry.path("heldWhileAlive").asBoolean(), entry.required("note").asText(),
                entry.required("evidence").asText(), entry.required("source").asText());
    }

    private static Map<String, String> patterns(JsonNode byAttribute) {
        Map<String, String> patterns = new TreeMap<>();
        byAttribute.forEachEntry((key, pattern) -> patterns.put(key, pattern.asText()));
        return patterns;
    }
}
