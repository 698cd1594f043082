package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;

/** The request body exceeds the size limit. */
public final class BodyTooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    /** Reports the limit, in bytes. */
    public BodyTooLargeException(int limit) {
        super("body is larger than " + limit + " bytes");
    }
}
