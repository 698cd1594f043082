package dev.highlander.e2e.generated;

/** The two short cases of {@code scripts/e2e core}. {@code GeneratorTest} says what they must have, and proposes others when they no longer do. */
public final class CoreSeeds {
    /** Active init containers and sidecars under Helm, with an upgrade and a rollback. */
    public static final long WHOLE_POD = 16_673_734;
    /** A standby, with an upgrade and the deletion of the holder. */
    public static final long STANDBY = 1_636_335;
    /** The tag that has {@code scripts/e2e core} run this package's unit tests. */
    static final String TAG = "core";

    private CoreSeeds() {}
}
