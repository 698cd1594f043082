package dev.highlander.sharding.worker;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a command for each object, with the object as JSON on standard input. Exit code 0 means success. The environment
 * has {@code HIGHLANDER_LEASE}, {@code HIGHLANDER_EPOCH} and the task's details. An interrupt kills the command and its
 * descendants.
 */
final class ExecProcessor implements Processor {
    private static final int MAX_ERROR_LENGTH = 500;
    /** How long to wait for output after the exit: a leftover child process may keep the pipe open. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(1);

    private final ObjectMapper json = new ObjectMapper();
    private final List<String> command;

    ExecProcessor(List<String> command) {
        this.command = command;
    }

    @Override
    public void process(Task task) throws IOException, InterruptedException {
        run(Map.of("HIGHLANDER_LEASE", task.lease().value(), "HIGHLANDER_EPOCH", task.epoch().toString(),
                "HIGHLANDER_OBJECT", task.name(), "HIGHLANDER_SHARD", task.shard(), "HIGHLANDER_ATTEMPT",
                Integer.toString(task.attempt())),
                json.writeValueAsBytes(task.object()));
    }

    @Override
    public void processAll(List<Task> tasks) throws IOException, InterruptedException {
        run(Map.of("HIGHLANDER_SHARD", tasks.getFirst().shard()), json.writeValueAsBytes(TaskList.of(tasks)));
    }

    private void run(Map<String, String> variables, byte[] object) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        Process process = builder.start();
        try {
            // Pipe I/O is not interruptible, so each pipe has its own thread and this one waits only for the exit.
            AtomicReference<String> outputTail = new AtomicReference<>("");
            Thread reader = Thread.ofPlatform().daemon().name("exec-output")
                    .start(() -> read(process.getInputStream(), outputTail));
            Thread.ofPlatform().daemon().name("exec-input").start(() -> write(process.getOutputStream(), object));
            int code = process.waitFor();
            if (code != 0) {
                reader.join(OUTPUT_TIMEOUT.toMillis());
                throw new IOException(
                        command.getFirst() + " ended with exit code " + code + ": "
                                + String.valueOf(outputTail.get()).strip());
            }
        } finally {
            if (process.isAlive()) {
                kill(process);
            }
        }
    }

    private static void write(OutputStream input, byte[] object) {
        try (input) {
            input.write(object);
        } catch (IOException ignored) {
            // The command need not read its input.
        }
    }

    /** Reads the output and keeps its tail. */
    private static void read(InputStream output, AtomicReference<String> outputTail) {
        StringBuilder text = new StringBuilder();
        byte[] buffer = new byte[8192];
        try (output) {
            for (int read = output.read(buffer); read >= 0; read = output.read(buffer)) {
                text.append(new String(buffer, 0, read, StandardCharsets.UTF_8));
                text.delete(0, Math.max(0, text.length() - MAX_ERROR_LENGTH));
                outputTail.set(text.toString());
            }
        } catch (IOException ignored) {
            // The command was killed.
        }
    }

    /** Kills the process tree and waits for the command to exit, because the object must not be handed over before. */
    private static void kill(Process process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        // The parent first, or a shell would go on to its next command. By its handle, as Process would wait to close a full pipe.
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        boolean interrupted = false;
        while (process.isAlive()) {
            try {
                process.waitFor();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
