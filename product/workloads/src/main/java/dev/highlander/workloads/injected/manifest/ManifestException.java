package dev.highlander.workloads.injected.manifest;

/** A manifest or an option cannot be used. The message has the object, the field and the remedy, a line for each problem. */
public final class ManifestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ManifestException(String message) {
        super(message, null, false, false);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
