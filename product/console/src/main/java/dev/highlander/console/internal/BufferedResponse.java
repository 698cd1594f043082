package dev.highlander.console.internal;

import java.nio.charset.StandardCharsets;

/** An HTTP response with its whole body in memory. */
public final class BufferedResponse {
    static final String JSON = "application/json";
    static final String TEXT = "text/plain; charset=utf-8";

    private final int status;
    private final String contentType;
    private final byte[] body;
    private final boolean cacheable;

    /**
     * Creates a response.
     *
     * @param cacheable whether a browser may cache it, and revalidate it by its {@code ETag}
     */
    public BufferedResponse(int status, String contentType, byte[] body, boolean cacheable) {
        this.status = status;
        this.contentType = contentType;
        this.body = body;
        this.cacheable = cacheable;
    }

    public int status() {
        return status;
    }

    public String contentType() {
        return contentType;
    }

    /** The body. The array is shared between requests, so do not modify it. */
    public byte[] body() {
        return body;
    }

    public boolean cacheable() {
        return cacheable;
    }

    public static BufferedResponse text(int status, String text) {
        return new BufferedResponse(status, TEXT, text.getBytes(StandardCharsets.UTF_8), false);
    }

    public static BufferedResponse json(Object document) {
        return new BufferedResponse(200, JSON, ConsoleJson.bytes(document), false);
    }

    /** The envelope of everything under {@code /api}. */
    public static BufferedResponse success(Object data) {
        return json(new Envelope("success", data));
    }

    public static BufferedResponse error(int status, String message) {
        return new BufferedResponse(status, JSON, ConsoleJson.bytes(new Failure(message)), false);
    }

    private record Envelope(String status, Object data) {}

    private record Failure(String error) {}
}
