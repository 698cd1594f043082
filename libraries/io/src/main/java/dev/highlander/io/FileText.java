package dev.highlander.io;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file that a person has saved, such as a token: as UTF-8, or as UTF-16 if it starts with that byte order mark,
 * as files from PowerShell do. The mark is dropped. A malformed byte becomes a replacement character, so it spoils only
 * its own line.
 *
 * <p>Commons IO's {@code BOMInputStream} would add 0.5 MB to the libraries, and its call would be no shorter.
 */
public final class FileText {
    private FileText() {}

    /** The text of a whole file. */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** The text of a file's content. */
    public static String decode(byte[] content) {
        return withoutByteOrderMark(decodeKeepingUtf8Mark(content));
    }

    /** The same, but a mark in UTF-8 stays. Stored digests of YAML files include it. */
    public static String decodeKeepingUtf8Mark(byte[] content) {
        int mark = content.length < 2 ? 0 : ((content[0] & 0xFF) << 8) | (content[1] & 0xFF);
        boolean isUtf16 = mark == 0xFEFF || mark == 0xFFFE;
        return new String(content, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    }

    /** For a text that is decoded already. */
    public static String withoutByteOrderMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
