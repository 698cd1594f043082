package dev.highlander.tls;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes and decodes the subset of ASN.1 DER (X.690) that keys and certificates need. */
public final class Der {
    /** The tag of a SEQUENCE. */
    public static final int SEQUENCE = 0x30;
    /** The tag of an OCTET STRING. */
    public static final int OCTET_STRING = 0x04;
    /** From this value on, a length is preceded by the number of its own bytes. */
    private static final int LONG_FORM = 0x80;
    private static final int MOST_LENGTH_BYTES = 3;

    private Der() {}

    /** Encodes an element: its tag, its length, and the parts of its content. */
    public static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (length < LONG_FORM) {
            element.write(length);
        } else {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + Byte.SIZE - 1) / Byte.SIZE;
            element.write(LONG_FORM | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                element.write(length >>> (i * Byte.SIZE));
            }
        }
        Arrays.stream(parts).forEach(element::writeBytes);
        return element.toByteArray();
    }

    /**
     * Splits a constructed element into the elements that it contains, each with its tag and length.
     *
     * @throws IllegalArgumentException if it is truncated
     */
    public static List<byte[]> children(byte[] element) {
        List<byte[]> children = new ArrayList<>();
        Extent whole = extent(element, 0);
        for (int at = whole.content(); at < whole.end();) {
            int end = extent(element, at).end();
            children.add(Arrays.copyOfRange(element, at, end));
            at = end;
        }
        return children;
    }

    /**
     * Returns an element without its tag and length.
     *
     * @throws IllegalArgumentException if it is truncated
     */
    public static byte[] content(byte[] element) {
        Extent extent = extent(element, 0);
        return Arrays.copyOfRange(element, extent.content(), extent.end());
    }

    private record Extent(int content, int end) {}

    private static Extent extent(byte[] bytes, int at) {
        int content = at + 2;
        require(content <= bytes.length);
        int length = bytes[at + 1] & 0xFF;
        if (length >= LONG_FORM) {
            int count = length - LONG_FORM;
            require(count <= MOST_LENGTH_BYTES && content + count <= bytes.length);
            for (length = 0; count > 0; count--) {
                length = (length << Byte.SIZE) | (bytes[content++] & 0xFF);
            }
        }
        require(content + length <= bytes.length);
        return new Extent(content, content + length);
    }

    private static void require(boolean complete) {
        if (!complete) {
            throw new IllegalArgumentException("a truncated DER element");
        }
    }
}
