package dev.highlander.workloads;

import dev.highlander.workloads.WorkloadLogs.Log;
import java.util.Optional;

/**
 * One request for a log, which {@link WorkloadLogs} puts to each source in turn. An empty result passes the request on
 * to the next source, and an exception ends it.
 */
interface LogLookup {
    Optional<Log> openFromArchive();

    Optional<Log> openFromPod();

    Optional<Log> openFromHistory();

    /** Says why no source has the log. */
    String explainMissingLog();
}
