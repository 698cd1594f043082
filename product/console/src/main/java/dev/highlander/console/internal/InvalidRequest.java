package dev.highlander.console.internal;

/** An invalid request, with the HTTP status for its response. */
final class InvalidRequest extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final int code;

    InvalidRequest(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    BufferedResponse response() {
        return BufferedResponse.error(code, String.valueOf(getMessage()));
    }
}
