package dev.highlander.controlplane.store.journal;

/** A journal segment or snapshot file is corrupt. */
final class CorruptFileException extends Exception {
    private static final long serialVersionUID = 1;

    CorruptFileException(String path, long offset, String what) {
        super(path + " is damaged at offset " + offset + ": " + what);
    }
}
