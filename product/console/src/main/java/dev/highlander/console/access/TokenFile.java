package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import dev.highlander.io.Hashes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A file with one token on each line, so that two can be valid during a rotation. Only the tokens' digests are kept in
 * memory. Thread-safe.
 */
public final class TokenFile {
    /** The minimum length of a token; a shorter one could be guessed. */
    static final int MIN_LENGTH = 16;

    private final CredentialFile lines;

    private TokenFile(CredentialFile lines) {
        this.lines = lines;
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
        CredentialFile lines;
        try {
            lines = new CredentialFile(file, (token, number) -> parse(token, caller, file, number));
        } catch (IOException e) {
            throw new IOException("`" + file + "` cannot be read as a file of tokens: " + e, e);
        }
        if (!lines.content().problems().isEmpty()) {
            throw new IOException("in `" + file + "`, " + lines.content().problems().getFirst());
        }
        if (lines.content().credentials().isEmpty()) {
            throw new IOException("`" + file + "` has no token; make one with: openssl rand -hex 32 > " + file);
        }
        return new TokenFile(lines);
    }

    CredentialFile lines() {
        return lines;
    }

    private static Credential parse(String token, Caller caller, Path file, int line) {
        if (token.length() < MIN_LENGTH) {
            throw new IllegalArgumentException("it has a token of less than " + MIN_LENGTH
                    + " characters, which can be guessed; make one with: openssl rand -hex 32");
        }
        // Each malformed byte is read as this character, so a binary file would give a token that can be guessed.
        if (token.contains("\uFFFD")) {
            throw new IllegalArgumentException("it is not UTF-8; make a token with: openssl rand -hex 32");
        }
        return new Credential(token, caller, file, line);
    }

    /** Digests have a fixed length, so comparing them does not reveal a token's length. */
    static byte[] digest(String token) {
        return Hashes.sha256(token);
    }
}
