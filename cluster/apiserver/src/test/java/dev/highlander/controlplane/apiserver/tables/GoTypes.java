package dev.highlander.controlplane.apiserver.tables;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the struct types of a Go program from its reflection data, which even a stripped binary keeps. The program is a 64-bit
 * little-endian ELF file. The offsets are those of Go's package {@code internal/abi}.
 */
final class GoTypes {
    static final int BOOL = 1;
    static final int INT32 = 5;
    static final int INT64 = 6;
    static final int BYTE = 8;
    static final int FLOAT64 = 14;
    static final int MAP = 21;
    static final int POINTER = 22;
    static final int SLICE = 23;
    static final int STRING = 24;
    static final int STRUCT = 25;

    private static final int FLAGS_AT = 20;
    private static final int KIND_AT = 23;
    private static final int NAME_AT = 40;
    private static final int ELEMENT_AT = 48;
    private static final int MAP_VALUE_AT = 56;
    private static final int FIELDS_AT = 56;
    private static final int FIELD_COUNT_AT = 64;
    private static final int SLICE_PACKAGE_AT = 56;
    private static final int STRUCT_PACKAGE_AT = 80;
    private static final int NAMED_STRUCT_SIZE = 96;
    private static final int FIELD_SIZE = 24;
    private static final int KIND_MASK = 31;
    private static final int TYPE_IS_NAMED = 4;
    private static final int NAME_HAS_TAG = 2;

    private final byte[] content;
    private final ByteBuffer file;
    private final Section section;
    private final Map<String, GoType> structs = new HashMap<>();

    private record Section(long address, int offset, int size) {}

    /** A struct's field, with tags such as {@code json:"name,omitempty"}. */
    record Field(String name, GoType type, String tags) {
        /** The comma-separated parts of one tag; a single empty part if the field lacks the tag. */
        List<String> tag(String key) {
            Matcher tag = Pattern.compile("\\b" + key + ":\"([^\"]*)").matcher(tags);
            return List.of((tag.find() ? tag.group(1) : "").split(",", -1));
        }

        String jsonName() {
            return tag("json").getFirst();
        }

        /** Whether JSON shows this struct's fields as those of its parent. */
        boolean isInline() {
            return tags.contains("json:") && jsonName().isEmpty();
        }
    }

    GoTypes(Path program) throws IOException {
        content = Files.readAllBytes(program);
        file = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        section = typeSection();
        // No table lists the named structs. Each is recognized by a pointer to its fields, which follow it directly.
        for (int at = section.offset; at + NAMED_STRUCT_SIZE < section.offset + section.size; at += Long.BYTES) {
            GoType type = new GoType(at);
            if (type.kind() == STRUCT && type.isNamed() && follow(at + FIELDS_AT) == at + NAMED_STRUCT_SIZE) {
                structs.put(type.name().replaceFirst("^k8s\\.io", "io.k8s"), type);
            }
        }
    }

    /** Finds a struct by its OpenAPI name, such as {@code io.k8s.api.core.v1.Pod}. */
    GoType struct(String definition) {
        return Objects.requireNonNull(structs.get(definition),
                "found no struct " + definition
                        + " in the program; compare GoTypes with internal/abi of its Go version");
    }

    private Section typeSection() {
        int headers = (int) file.getLong(0x28); // e_shoff
        int headerSize = file.getShort(0x3A); // e_shentsize
        int count = file.getShort(0x3C); // e_shnum
        int names = sectionAt(headers + headerSize * file.getShort(0x3E)).offset; // e_shstrndx
        // Only a position-independent program has the first of these.
        for (String wanted : List.of(".data.rel.ro\0", ".rodata\0")) {
            for (int header = headers; header < headers + count * headerSize; header += headerSize) {
                if (text(names + file.getInt(header), wanted.length()).equals(wanted)) {
                    return sectionAt(header);
                }
            }
        }
        throw new IllegalArgumentException("the program has no ELF section with Go's types");
    }

    private Section sectionAt(int header) {
        return new Section(file.getLong(header + 16), (int) file.getLong(header + 24), (int) file.getLong(header + 32));
    }

    /** Reads a pointer, and returns its target's position in the file. */
    private int follow(int at) {
        return (int) (file.getLong(at) - section.address + section.offset);
    }

    private String text(int at, int length) {
        return new String(content, at, length, StandardCharsets.UTF_8);
    }

    /** Reads a string that follows its length, a varint. */
    private static String nextString(ByteBuffer input) {
        int length = 0;
        byte part = -1;
        for (int shift = 0; part < 0; shift += 7) {
            part = input.get();
            length |= (part & 0x7F) << shift;
        }
        byte[] bytes = new byte[length];
        input.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** A type descriptor in the file. */
    final class GoType {
        private final int at;

        private GoType(int at) {
            this.at = at;
        }

        int kind() {
            return file.get(at + KIND_AT) & KIND_MASK;
        }

        boolean isNamed() {
            return (file.get(at + FLAGS_AT) & TYPE_IS_NAMED) != 0;
        }

        /** The full name of a named struct or slice, such as {@code k8s.io.api.core.v1.Pod}. */
        String name() {
            String shortName = nameAt(NAME_AT);
            return nameAt(kind() == STRUCT ? STRUCT_PACKAGE_AT : SLICE_PACKAGE_AT).replace('/', '.') + "."
                    + shortName.substring(shortName.indexOf('.') + 1);
        }

        /** A pointer's target, a slice's item or a map's value. */
        GoType element() {
            return new GoType(follow(at + (kind() == MAP ? MAP_VALUE_AT : ELEMENT_AT)));
        }

        List<Field> fields() {
            List<Field> fields = new ArrayList<>();
            for (int i = 0; i < file.getInt(at + FIELD_COUNT_AT); i++) {
                int field = follow(at + FIELDS_AT) + i * FIELD_SIZE;
                ByteBuffer name = file.duplicate().position(follow(field));
                boolean tagged = (name.get() & NAME_HAS_TAG) != 0;
                fields.add(new Field(nextString(name), new GoType(follow(field + Long.BYTES)),
                        tagged ? nextString(name) : ""));
            }
            return fields;
        }

        private String nameAt(int offset) {
            return nextString(file.duplicate().position(section.offset + file.getInt(at + offset) + 1));
        }
    }
}
