package dev.highlander.app.doctor;

import java.util.List;

/** One check of {@code highlander doctor}. */
@FunctionalInterface
interface Check {
    /** Returns at least one finding. An exception is reported as a failure of this check, and the others still run. */
    List<Finding> run() throws InterruptedException;
}
