package dev.highlander.workloads.report.logs;

import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.report.logs.WorkloadLogs.Log;
import java.util.Optional;

/**
 * One request for a log, which is put to each source in turn. An empty result passes the request on to the next source,
 * and an exception ends it.
 */
public interface LogLookup {
    /**
     * Opens the log from the first source that has it: the archive that servers keep of a host program's output, the
     * pod's log on its node, or the last lines that the workload's history has saved.
     *
     * @throws OrderRefusedException if none has it
     */
    default Log open() {
        return openFromArchive().orElseGet(this::openWithoutArchive);
    }

    /** Tries the sources after the archive, for when that cannot be read. */
    default Log openWithoutArchive() {
        return openFromPod().or(this::openFromHistory)
                .orElseThrow(() -> new OrderRefusedException(explainMissingLog()));
    }

    Optional<Log> openFromArchive();

    Optional<Log> openFromPod();

    Optional<Log> openFromHistory();

    /** Says why no source has the log. */
    String explainMissingLog();
}
