package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;

/** The client exceeded the timeout for sending its request or reading the response. */
public final class TooSlowException extends IOException {
    private static final long serialVersionUID = 1;

    public TooSlowException(String message) {
        super(message);
    }
}
