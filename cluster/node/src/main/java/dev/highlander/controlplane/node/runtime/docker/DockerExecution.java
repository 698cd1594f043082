package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectExecResponse;
import com.github.dockerjava.api.exception.DockerException;
import dev.highlander.controlplane.node.runtime.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An exec session in a Docker container. */
final class DockerExecution implements Execution {
    private static final Logger log = LoggerFactory.getLogger(DockerExecution.class);
    /** The polling interval, because Docker does not signal the end of an exec. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final DockerClient engine;
    private final String id;
    private final EngineStream streams;

    DockerExecution(DockerClient engine, String id, EngineStream streams) {
        this.engine = engine;
        this.id = id;
        this.streams = streams;
    }

    @Override
    public OutputStream input() {
        return streams.input();
    }

    @Override
    public InputStream output() {
        return streams.output();
    }

    @Override
    public InputStream error() {
        return streams.error();
    }

    @Override
    public OptionalInt await(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            InspectExecResponse state = engine.inspectExecCmd(id).exec();
            if (!Boolean.TRUE.equals(state.isRunning()) && state.getExitCodeLong() != null) {
                return OptionalInt.of(state.getExitCodeLong().intValue());
            }
            long left = end - System.nanoTime();
            if (left <= 0) {
                return OptionalInt.empty();
            }
            TimeUnit.NANOSECONDS.sleep(Math.min(left, POLL_INTERVAL.toNanos()));
        }
    }

    @Override
    public void resize(int columns, int rows) {
        engine.resizeExecCmd(id).withSize(rows, columns).exec();
    }

    /**
     * Kills the command by its host PID. Docker neither stops an exec when its client disconnects nor has an API to do
     * so.
     */
    @Override
    public void close() {
        try {
            InspectExecResponse state = engine.inspectExecCmd(id).exec();
            if (Boolean.TRUE.equals(state.isRunning()) && state.getPidLong() != null && state.getPidLong() > 0) {
                ProcessHandle.of(state.getPidLong()).ifPresent(process -> {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                });
            }
            streams.close();
        } catch (IOException | DockerException e) {
            log.debug("exec {} did not close cleanly", id, e);
        }
    }
}
