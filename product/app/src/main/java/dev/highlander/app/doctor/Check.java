package dev.highlander.app.doctor;

import java.util.List;

/** One aspect of a set-up. */
@FunctionalInterface
interface Check {
    /** At least one finding. What it throws is reported as a failure of this check, and the others still run. */
    List<Finding> run() throws InterruptedException;
}
