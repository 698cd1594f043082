package dev.highlander.e2e.generated;

/**
 * A version of the program, with or without the guard. The twin has the same revisions, but none of them is guarded.
 *
 * @param labelled whether the guard comes from the label, and not from {@code inject}; each version then has an image of its own
 */
record Revision(int version, boolean guarded, boolean labelled) {
    Revision(int version, boolean guarded) {
        this(version, guarded, false);
    }

    boolean isInjected() {
        return guarded && !labelled;
    }

    /** As a container sees it, which cannot tell where its guard came from. */
    Revision fromInside() {
        return new Revision(version, guarded);
    }

    @Override
    public String toString() {
        return "v" + version + (guarded ? "" : " unguarded") + (labelled ? " labelled" : "");
    }
}
