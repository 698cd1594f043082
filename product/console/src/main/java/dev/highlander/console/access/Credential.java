package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import java.nio.file.Path;

/** One line of a token file or of the users file. Instances are compared by identity. */
final class Credential {
    private final byte[] digest;
    private final Caller caller;
    private final String place;

    /** Keeps only the token's digest. Lines count from 1. */
    Credential(String token, Caller caller, Path file, int line) {
        this.digest = TokenFile.digest(token);
        this.caller = caller;
        this.place = file + ":" + line;
    }

    /** The token's digest. Do not modify it. */
    byte[] digest() {
        return digest;
    }

    Caller caller() {
        return caller;
    }

    /** {@code FILE:LINE}, by which messages refer to it. */
    String place() {
        return place;
    }
}
