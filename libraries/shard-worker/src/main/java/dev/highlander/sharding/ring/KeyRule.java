package dev.highlander.sharding.ring;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/**
 * By what objects are told apart, and so where on the ring they belong; {@code keyBy} of a ShardConfig.
 *
 * <p>A uid's position is the upper half of its 64-bit FNV-1a hash, which is how API servers divide lists and watches (KEP-5866): so a worker can
 * ask for its own objects alone. Uids are random throughout. For all other keys that hash would be a trap: texts that differ in their last
 * letters only, as {@code team-1} and {@code team-2}, get the same upper half but for a few bits, and with it the same shard. They are
 * mixed once more (MurmurHash3's finalizer, by Austin Appleby).
 */
public sealed interface KeyRule {
    /** The text by which an object is told apart; objects with the same text have the same owner. */
    String keyOf(HasMetadata object);

    /** Where on the ring an object belongs: a number from 0 to 2³²-1. */
    default long position(HasMetadata object) {
        return mixed(keyOf(object));
    }

    /**
     * Reads a rule.
     *
     * @param text {@code uid}, {@code namespace}, {@code name}, {@code namespace/name}, {@code label:NAME} or {@code path:.a.b}
     * @throws IllegalArgumentException it is none of these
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

    /** Each object by itself. */
    record Uid() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            return text(object.getMetadata().getUid());
        }

        @Override
        public long position(HasMetadata object) {
            return position(keyOf(object));
        }

        /** Where a uid belongs. */
        public static long position(String uid) {
            return hash(uid) >>> 32;
        }
    }

    /** All objects of a namespace together. */
    record Namespace() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            return text(object.getMetadata().getNamespace());
        }
    }

    /** All objects of a name together, whatever their kind and namespace. */
    record Name() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            return text(object.getMetadata().getName());
        }
    }

    /** All objects of a name in a namespace together, also when they are made anew. */
    record FullName() implements KeyRule {
        @Override
        public String keyOf(HasMetadata object) {
            ObjectMeta metadata = object.getMetadata();
            return text(metadata.getNamespace()) + "/" + metadata.getName();
        }

        /** Where objects of a name in a namespace belong. */
        public static long position(String namespace, String name) {
            return mixed(namespace + "/" + name);
        }
    }

    /**
     * All objects with the same value of a label together; those without it, too.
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
     * All objects with the same value of a field together; those without it, too.
     *
     * @param path its names from the top, with dots between them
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

    /** Where a text belongs that is not random by itself. */
    static long mixed(String text) {
        long hash = hash(text);
        hash = (hash ^ (hash >>> 33)) * 0xFF51_AFD7_ED55_8CCDL;
        hash = (hash ^ (hash >>> 33)) * 0xC4CE_B9FE_1A85_EC53L;
        return (hash ^ (hash >>> 33)) >>> 32;
    }

    /** The 64-bit FNV-1a hash of a text's UTF-8 bytes, by Fowler, Noll and Vo. */
    static long hash(String text) {
        long hash = 0xCBF2_9CE4_8422_2325L;
        for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (one & 0xFF)) * 0x0000_0100_0000_01B3L;
        }
        return hash;
    }
}
