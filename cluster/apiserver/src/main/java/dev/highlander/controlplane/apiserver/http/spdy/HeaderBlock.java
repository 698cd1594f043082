package dev.highlander.controlplane.apiserver.http.spdy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Compresses and decompresses SPDY header blocks (SPDY/3.1 draft, section 2.6.10). Each direction of a connection is
 * one zlib stream with a preset dictionary, so blocks must be processed in order. Not thread-safe.
 */
final class HeaderBlock implements AutoCloseable {
    /** The limit on decompressed bytes. kubectl sends three short headers per stream. */
    private static final int LONGEST = 64 << 10;
    private static final byte[] DICTIONARY = dictionary();

    private final Inflater inflater = new Inflater();
    private final Deflater deflater = new Deflater();

    HeaderBlock() {
        deflater.setDictionary(DICTIONARY);
    }

    /** Decodes a header block, keeping the first value of each header. */
    Map<String, String> read(byte[] packed, int from) throws IOException {
        ByteBuffer block = ByteBuffer.wrap(unpack(packed, from));
        Map<String, String> headers = new LinkedHashMap<>();
        try {
            int count = block.getInt();
            for (int i = 0; i < count; i++) {
                String name = text(block);
                String values = text(block);
                int end = values.indexOf('\0');
                headers.putIfAbsent(name, end < 0 ? values : values.substring(0, end));
            }
        } catch (BufferUnderflowException e) {
            throw new IOException("truncated SPDY headers", e);
        }
        return headers;
    }

    /** Encodes a header block. */
    byte[] write(Map<String, String> headers) {
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        plain.writeBytes(number(headers.size()));
        headers.forEach((name, value) -> {
            plain.writeBytes(word(name));
            plain.writeBytes(word(value));
        });
        deflater.setInput(plain.toByteArray());
        byte[] buffer = new byte[1024];
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        int count;
        do {
            count = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH);
            packed.write(buffer, 0, count);
        } while (count == buffer.length);
        return packed.toByteArray();
    }

    @Override
    public void close() {
        inflater.end();
        deflater.end();
    }

    private byte[] unpack(byte[] packed, int from) throws IOException {
        inflater.setInput(packed, from, packed.length - from);
        byte[] buffer = new byte[1024];
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        try {
            while (true) {
                int count = inflater.inflate(buffer);
                if (count == 0 && inflater.needsDictionary()) {
                    inflater.setDictionary(DICTIONARY);
                } else if (count == 0) {
                    return plain.toByteArray();
                }
                plain.write(buffer, 0, count);
                if (plain.size() > LONGEST) {
                    throw new IOException("SPDY headers of more than " + LONGEST + " bytes");
                }
            }
        } catch (DataFormatException | IllegalArgumentException e) {
            throw new IOException("SPDY headers cannot be decompressed", e);
        }
    }

    private static String text(ByteBuffer block) {
        int length = block.getInt();
        if (length < 0 || length > block.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        block.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] number(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    private static byte[] word(String word) {
        byte[] bytes = word.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).array();
    }

    /**
     * Builds the draft's dictionary: length-prefixed words, then plain text. zlib verifies its checksum, so a typo
     * would fail immediately.
     */
    private static byte[] dictionary() {
        String words = """
                options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges age allow \
                authorization cache-control connection content-base content-encoding content-language content-length content-location \
                content-md5 content-range content-type date etag expect expires from host if-match if-modified-since if-none-match \
                if-range if-unmodified-since last-modified location max-forwards pragma proxy-authenticate proxy-authorization range \
                referer retry-after server te trailer transfer-encoding upgrade user-agent vary via warning www-authenticate method get \
                status""";
        ByteArrayOutputStream dictionary = new ByteArrayOutputStream();
        for (String word : words.split(" ", -1)) {
            dictionary.writeBytes(word(word));
        }
        for (String word : List.of("200 OK", "version", "HTTP/1.1", "url", "public", "set-cookie", "keep-alive",
                "origin")) {
            dictionary.writeBytes(word(word));
        }
        dictionary.writeBytes(
                """
                        100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505\
                        203 Non-Authoritative Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized\
                        403 Forbidden404 Not Found500 Internal Server Error501 Not Implemented503 Service Unavailable\
                        Jan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMT\
                        chunked,text/html,image/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,text/javascript,\
                        publicprivatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0."""
                        .getBytes(StandardCharsets.US_ASCII));
        return dictionary.toByteArray();
    }
}
