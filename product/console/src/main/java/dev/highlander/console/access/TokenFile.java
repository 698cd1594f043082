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
 * A file with tokens, one a line, so that an old one and its successor can be good at once; lines that begin with {@code #} are left out.
 *
 * <p>The file is read again when it has changed: a mounted Secret can be renewed while the console runs. If it can't be read any more, the
 * tokens of before stay good; if it is empty, none is. Tokens themselves are not kept, only their digests. Thread-safe.
 */
public final class TokenFile {
    /** Shorter ones can be guessed over a network. */
    static final int SHORTEST = 16;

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
     * @param role what its tokens are good for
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

    /** Digests of the tokens that are good now; to be read only. */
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
        if (tokens.stream().anyMatch(token -> token.length() < SHORTEST)) {
            throw new TooShortException("`" + file + "` has a token of less than " + SHORTEST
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

    /** All digests are as long, so that comparing them tells nothing of a token's length. */
    static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
