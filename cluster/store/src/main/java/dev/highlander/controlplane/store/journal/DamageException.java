package dev.highlander.controlplane.store.journal;

/** A journal segment or snapshot file is corrupt. */
final class DamageException extends Exception {
    private static final long serialVersionUID = 1;

    DamageException(String path, long offset, String what) {
        super(path + " is damaged at offset " + offset + ": " + what);
    }
}
