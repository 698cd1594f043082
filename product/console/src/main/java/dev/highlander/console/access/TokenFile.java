package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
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

    private final Caller caller;
    private final Path file;
    // Guarded by this.
    private List<Credential> credentials;
    private @Nullable FileStamp read;

    private TokenFile(Caller caller, Path file, List<Credential> credentials, FileStamp read) {
        this.caller = caller;
        this.file = file;
        this.credentials = credentials;
        this.read = read;
    }

    /**
     * Reads a file.
     *
     * @param role the role that its tokens grant
     * @throws IOException if it can't be read, has no token, or has one that is too short; the message says what to do
     */
    public static TokenFile open(Role role, Path file) throws IOException {
        return open(role, file, role + " token");
    }

    /** The same, with the name that is recorded as the author of its tokens' orders. */
    public static TokenFile open(Role role, Path file, String author) throws IOException {
        Caller caller = new Caller(author, role, List.of());
        FileStamp stamp;
        List<Credential> credentials;
        try {
            stamp = FileStamp.of(file);
            credentials = read(file, caller);
        } catch (TooShortException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("`" + file + "` cannot be read as a file of tokens: " + e, e);
        }
        if (credentials.isEmpty()) {
            throw new IOException("`" + file + "` has no token; make one with: openssl rand -hex 32 > " + file);
        }
        return new TokenFile(caller, file, credentials, stamp);
    }

    /** The currently valid tokens. */
    synchronized List<Credential> credentials() {
        try {
            FileStamp now = FileStamp.of(file);
            if (!now.equals(read)) {
                read = now;
                credentials = read(file, caller);
                log.info("event=tokens-read role={} file=\"{}\" tokens={}", caller.role(), file, credentials.size());
            }
        } catch (IOException e) {
            if (read != null) {
                log.warn("event=tokens-not-read role={} file=\"{}\"; keeping the previous tokens", caller.role(), file,
                        e);
                read = null;
            }
        }
        return credentials;
    }

    private static List<Credential> read(Path file, Caller caller) throws IOException {
        List<String> lines = Files.readString(file).lines().map(String::strip).toList();
        List<Credential> credentials = new ArrayList<>();
        for (int number = 1; number <= lines.size(); number++) {
            String token = lines.get(number - 1);
            if (token.isEmpty() || token.startsWith("#")) {
                continue;
            }
            if (token.length() < MIN_LENGTH) {
                throw new TooShortException("`" + file + "` has a token of less than " + MIN_LENGTH
                        + " characters, which can be guessed; make one with: openssl rand -hex 32 > " + file);
            }
            credentials.add(new Credential(token, caller, file, number));
        }
        return List.copyOf(credentials);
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
