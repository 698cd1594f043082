package dev.highlander.app.guard.drill.storage;

/** The drill cannot go on, so it has no verdict on the driver. */
final class DrillAborted extends RuntimeException {
    private static final long serialVersionUID = 1;

    DrillAborted(String reason) {
        super(reason);
    }
}
