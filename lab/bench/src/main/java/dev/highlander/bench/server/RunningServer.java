package dev.highlander.bench.server;

import dev.highlander.bench.load.Endpoint;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** An API server that is ready for a benchmark. */
public interface RunningServer extends AutoCloseable {
    /** Its address and credentials. */
    Endpoint endpoint();

    /** The time from launch until {@code /readyz} succeeded; empty for an external server. */
    Optional<Duration> startUp();

    /** Its RSS in bytes; empty if unknown. */
    OptionalLong residentBytes();

    /** Its total CPU time; empty if unknown. */
    Optional<Duration> processorTime();

    /** A probe for its JVM; empty for an external server. */
    default Optional<JvmProbe> jvm() {
        return Optional.empty();
    }

    /** Stops the server and deletes its temporary data, unless it is external. */
    @Override
    void close();
}
