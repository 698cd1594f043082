package dev.highlander.console.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with one token on each line, so that two can be valid during a rotation. Lines that begin with {@code #} are
 * ignored.
 *
 * <p>The file is reloaded when it changes. If it becomes unreadable, the previous tokens stay valid; if it is empty,
 * none is. Only the tokens' digests are kept in memory. Thread-safe.
 */
public final class TokenFile {
    /** The minimum length of a token; a shorter one could be guessed. */
    static final int MIN_LENGTH = 16;

    private static final Logger log = LoggerFactory.getLogger(TokenFile.class);

    private final Role role;
    private final Path file;
    // Guarded by this.
    private List<byte[]> digests;
    private @Nullable FileStamp read;

    private TokenFile(Role role, Path file, List<byte[]> digests, FileStamp read) {
        this.role = role;
        this.file = file;
        this.digests = digests;
        this.read = read;
    }

    /**
     * Reads a file.
     *
     * @param role the role that its tokens grant
     * @throws IOException if it can't be read, has no token, or has one that is too short; the message says what to do
     */
    public static TokenFile open(Role role, Path file) throws IOException {
        FileStamp stamp;
        List<byte[]> digests;
        try {
            stamp = FileStamp.of(file);
            digests = read(file);
        } catch (TooShortException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("`" + file + "` cannot be read as a file of tokens: " + e, e);
        }
        if (digests.isEmpty()) {
            throw new IOException("`" + file + "` has no token; make one with: openssl rand -hex 32 > " + file);
        }
        return new TokenFile(role, file, digests, stamp);
    }

    Role role() {
        return role;
    }

    /** The digests of the currently valid tokens. Do not modify them. */
    synchronized List<byte[]> digests() {
        try {
            FileStamp now = FileStamp.of(file);
            if (!now.equals(read)) {
                read = now;
                digests = read(file);
                log.info("event=tokens-read role={} file=\"{}\" tokens={}", role, file, digests.size());
            }
        } catch (IOException e) {
            if (read != null) {
                log.warn("event=tokens-not-read role={} file=\"{}\"; keeping the previous tokens", role, file, e);
                read = null;
            }
        }
        return digests;
    }

    private static List<byte[]> read(Path file) throws IOException {
        List<String> tokens = Files.readString(file).lines().map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
        if (tokens.stream().anyMatch(token -> token.length() < MIN_LENGTH)) {
            throw new TooShortException("`" + file + "` has a token of less than " + MIN_LENGTH
                    + " characters, which can be guessed; make one with: openssl rand -hex 32 > " + file);
        }
        return tokens.stream().map(TokenFile::digest).toList();
    }

    private static final class TooShortException extends IOException {
        private static final long serialVersionUID = 1;

        TooShortException(String message) {
            super(message);
        }
    }

    /** Digests have a fixed length, so comparing them does not reveal a token's length. */
    static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
