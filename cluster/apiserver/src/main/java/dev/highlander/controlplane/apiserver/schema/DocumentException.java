package dev.highlander.controlplane.apiserver.schema;

/**
 * A document is malformed or has a value of the wrong type. The message has Kubernetes' wording, and becomes a 400, or
 * a 422 for the result of a patch. As a client error, it has no stack trace.
 */
public final class DocumentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String words;

    public DocumentException(String message) {
        super(message, null, false, false);
        this.words = message;
    }

    @Override
    public String getMessage() {
        return words;
    }
}
