package dev.highlander.guard.internal.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/** As much of HTTP/2's header compression (RFC 7541) as a probe needs: literal fields out, and the status in. */
final class Hpack {
    /** Entries 8 to 14 of the static table. */
    private static final List<Integer> INDEXED_STATUSES = List.of(200, 204, 206, 304, 400, 404, 500);
    private static final int FIRST_STATUS_INDEX = 8;

    private Hpack() {}

    /** Names and values in turn, as literal fields without indexing (section 6.2.2). */
    static byte[] encode(List<String> namesAndValues) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (int i = 0; i < namesAndValues.size(); i++) {
            byte[] text = namesAndValues.get(i).getBytes(UTF_8);
            if (i % 2 == 0) {
                block.write(0);
            }
            block.write(Math.min(text.length, 127));
            if (text.length >= 127) {
                writeVarint(block, text.length - 127);
            }
            block.writeBytes(text);
        }
        return block.toByteArray();
    }

    /** Seven bits a byte, the lowest first, as in protocol buffers too. */
    static void writeVarint(ByteArrayOutputStream out, int number) {
        int rest = number;
        for (; rest >= 0x80; rest >>>= 7) {
            out.write((rest & 0x7f) | 0x80);
        }
        out.write(rest);
    }

    /** The status, which is the first field of a response. */
    static int status(ByteBuffer block) throws IOException {
        try {
            int first = block.get() & 0xff;
            // Changes of the table's size come before it (section 6.3).
            while (first >> 5 == 1) {
                for (boolean more = (first & 0x1f) == 0x1f; more;) {
                    more = block.get() < 0;
                }
                first = block.get() & 0xff;
            }
            if (first >= 0x80) {
                return INDEXED_STATUSES.get(first - 0x80 - FIRST_STATUS_INDEX);
            }
            if ((first & (first >= 0x40 ? 0x3f : 0x0f)) == 0) {
                int nameLength = block.get() & 0x7f;
                block.position(block.position() + nameLength);
            }
            int lengthAndCoding = block.get();
            byte[] value = new byte[lengthAndCoding & 0x7f];
            block.get(value);
            return lengthAndCoding < 0 ? huffmanDigits(value) : Integer.parseInt(new String(value, UTF_8));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("the response has no status", e);
        }
    }

    /** Appendix B gives 0 to 2 the five-bit codes 0 to 2, and 3 to 9 the six-bit codes 25 to 31. */
    private static int huffmanDigits(byte[] value) {
        int bits = ByteBuffer.allocate(Integer.BYTES).put(0, value).getInt();
        int number = 0;
        for (int i = 0; i < 3; i++) {
            boolean isShort = bits >>> 27 <= 2;
            number = number * 10 + (isShort ? bits >>> 27 : (bits >>> 26) - 22);
            bits <<= isShort ? 5 : 6;
        }
        return number;
    }
}
