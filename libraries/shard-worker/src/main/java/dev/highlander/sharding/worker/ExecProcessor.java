package dev.highlander.sharding.worker;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a command for each object, which it reads as JSON from its standard input. It has succeeded if it ends with exit code 0. In its environment
 * stand {@code HIGHLANDER_LEASE} and {@code HIGHLANDER_EPOCH}, and what it is about. Interrupted, it kills the command and all that came from it.
 */
final class ExecProcessor implements Processor {
    private static final int SHOWN = 500;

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
            // Read while it writes, or a talkative command would stand still for ever.
            CompletableFuture<String> said = new CompletableFuture<>();
            Thread.ofVirtual().name("exec-output").start(() -> said.complete(end(process.getInputStream())));
            try (OutputStream input = process.getOutputStream()) {
                input.write(object);
            } catch (IOException ignored) {
                // It need not read what it does not want to know.
            }
            int code = process.waitFor();
            if (code != 0) {
                throw new IOException(
                        command.getFirst() + " ended with exit code " + code + ": " + said.join().strip());
            }
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                // Until it is gone for certain, the object is not anybody else's.
                process.onExit().join();
            }
        }
    }

    /** The last it said. */
    private static String end(InputStream output) {
        StringBuilder text = new StringBuilder();
        byte[] buffer = new byte[8192];
        try (output) {
            for (int read = output.read(buffer); read >= 0; read = output.read(buffer)) {
                text.append(new String(buffer, 0, read, StandardCharsets.UTF_8));
                text.delete(0, Math.max(0, text.length() - SHOWN));
            }
        } catch (IOException ignored) {
            // It was killed.
        }
        return text.toString();
    }
}
