package dev.highlander.controlplane.apiserver.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** A minimal protobuf message writer. Missing JSON values are omitted. */
final class ProtobufWriter {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH = 2;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    byte[] bytes() {
        return out.toByteArray();
    }

    ProtobufWriter text(int field, JsonNode value) {
        return value.isTextual() ? text(field, value.textValue()) : this;
    }

    ProtobufWriter text(int field, String value) {
        return bytes(field, value.getBytes(StandardCharsets.UTF_8));
    }

    ProtobufWriter texts(int field, JsonNode values) {
        values.forEach(value -> text(field, value));
        return this;
    }

    ProtobufWriter flag(int field, JsonNode value) {
        if (value.asBoolean()) {
            tag(field, VARINT);
            out.write(1);
        }
        return this;
    }

    ProtobufWriter integer(int field, JsonNode value) {
        if (value.isNumber()) {
            tag(field, VARINT);
            varint(value.longValue());
        }
        return this;
    }

    ProtobufWriter number(int field, JsonNode value) {
        if (value.isNumber()) {
            tag(field, FIXED_64);
            long bits = Double.doubleToRawLongBits(value.doubleValue());
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
                out.write((int) (bits >>> shift));
            }
        }
        return this;
    }

    ProtobufWriter message(int field, ProtobufWriter message) {
        return bytes(field, message.bytes());
    }

    private ProtobufWriter bytes(int field, byte[] value) {
        tag(field, LENGTH);
        varint(value.length);
        out.writeBytes(value);
        return this;
    }

    private void tag(int field, int type) {
        varint(((long) field << 3) | type);
    }

    private void varint(long value) {
        long left = value;
        while ((left & ~0x7FL) != 0) {
            out.write((int) ((left & 0x7F) | 0x80));
            left >>>= 7;
        }
        out.write((int) left);
    }
}
