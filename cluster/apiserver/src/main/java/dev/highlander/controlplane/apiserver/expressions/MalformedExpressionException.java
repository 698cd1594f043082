package dev.highlander.controlplane.apiserver.expressions;

/** A CEL expression does not compile. The message is meant for its author. */
public final class MalformedExpressionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String words;

    MalformedExpressionException(String words) {
        super(words, null, false, false);
        this.words = words;
    }

    @Override
    public String getMessage() {
        return words;
    }
}
