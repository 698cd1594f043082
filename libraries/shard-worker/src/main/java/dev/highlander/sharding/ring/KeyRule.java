package dev.highlander.sharding.ring;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/**
 * Derives an object's sharding key and its position on the ring, as set by a ShardConfig's {@code keyBy}.
 *
 * <p>A UID's position is the upper half of its 64-bit FNV-1a hash. API servers shard lists and watches the same way
 * (KEP-5866), so a worker can request only its own objects. That works because UIDs are random. Keys that differ only
 * in their last characters, such as {@code team-1} and {@code team-2}, would get nearly the same upper half and so the
 * same shard. All other keys therefore also pass through MurmurHash3's finalizer (Austin Appleby).
 */
public sealed interface KeyRule {
    /** Returns the object's sharding key. Objects with the same key have the same owner. */
    String keyOf(HasMetadata object);

    /** Returns the object's position on the ring, from 0 to 2³²-1. */
    default long position(HasMetadata object) {
        return mixed(keyOf(object));
    }

    /**
     * Parses a {@code keyBy} value.
     *
     * @param text {@code uid}, {@code namespace}, {@code name}, {@code namespace/name}, {@code label:NAME} or
     *     {@code path:.a.b}
     * @throws IllegalArgumentException if it is none of these
     */
    static KeyRule parse(String text) {
        if (text.startsWith("label:")) {
            return new Label(text.substring("label:".length()));
        }
        if (text.startsWith("path:.")) {
            return new Path(text.substring("path:.".length()));
        }
        return switch (text) {
            case "uid" -> new Uid();
            case "namespace" -> new Namespace();
            case "name" -> new Name();
            case "namespace/name" -> new FullName();
            default -> throw new IllegalArgumentException("keyBy is `" + text
                    + "`; expected uid, namespace, name, namespace/name, label:NAME or path:.a.b");
        };
    }

    /** Keys by UID, so each object is placed independently. */
    record Uid() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            return text(object.getMetadata().getUid());
        }

        @Override
        public long position(HasMetadata object) {
            return position(keyOf(object));
        }

        /** Returns the ring position of a UID. */
        public static long position(String uid) {
            return hash(uid) >>> 32;
        }
    }

    /** Keys by namespace. */
    record Namespace() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            return text(object.getMetadata().getNamespace());
        }
    }

    /** Keys by name, regardless of kind and namespace. */
    record Name() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            return text(object.getMetadata().getName());
        }
    }

    /** Keys by namespace and name, so a recreated object keeps its owner. */
    record FullName() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            ObjectMeta metadata = object.getMetadata();
            return text(metadata.getNamespace()) + "/" + metadata.getName();
        }

        /** Returns the ring position of a namespace and name. */
        public static long position(String namespace, String name) {
            return mixed(namespace + "/" + name);
        }
    }

    /**
     * Keys by the value of a label. Objects without the label share the empty key.
     *
     * @param name the label
     */
    record Label(String name) implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            Map<String, String> labels = object.getMetadata().getLabels();
            return labels == null ? "" : text(labels.get(name));
        }
    }

    /**
     * Keys by the value of a field. Objects without the field share the empty key.
     *
     * @param path the field's dot-separated path
     */
    record Path(String path) implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            Object[] names = Arrays.copyOf(path.split("\\.", -1), path.split("\\.", -1).length, Object[].class);
            return object instanceof GenericKubernetesResource generic ? Objects.toString(generic.get(names), "") : "";
        }
    }

    private static String text(@org.jspecify.annotations.Nullable String value) {
        return Objects.requireNonNullElse(value, "");
    }

    /** Returns the ring position of a key that is not itself random. */
    static long mixed(String text) {
        long hash = hash(text);
        hash = (hash ^ (hash >>> 33)) * 0xFF51_AFD7_ED55_8CCDL;
        hash = (hash ^ (hash >>> 33)) * 0xC4CE_B9FE_1A85_EC53L;
        return (hash ^ (hash >>> 33)) >>> 32;
    }

    /** Returns the 64-bit FNV-1a hash of a text's UTF-8 bytes, by Fowler, Noll and Vo. */
    static long hash(String text) {
        long hash = 0xCBF2_9CE4_8422_2325L;
        for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (one & 0xFF)) * 0x0000_0100_0000_01B3L;
        }
        return hash;
    }
}
