package dev.highlander.e2e.generated;

/** A version of the program, with or without the guard. The twin has the same revisions, but none of them passes through {@code inject}. */
record Revision(int version, boolean guarded) {
    @Override
    public String toString() {
        return "v" + version + (guarded ? "" : " unguarded");
    }
}
