package dev.highlander.app.importer;

/** Why one line or object is left out, and what to do about it. */
final class NotImportable extends Exception {
    private static final long serialVersionUID = 1;

    NotImportable(String message) {
        super(message, null, false, false);
    }
}
