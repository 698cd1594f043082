package dev.highlander.server.up;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A workload that sleeps for a unique number of seconds, by which its processes are found. */
final class Sleeper {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String seconds = "86400." + ProcessHandle.current().pid()
            + String.format(Locale.ROOT, "%04d", COUNT.incrementAndGet());

    private String before = "";

    /** A variant that ignores SIGTERM. */
    Sleeper deaf() {
        before = "trap '' TERM; ";
        return this;
    }

    /** Writes a configuration with one such process; {@code more} adds top-level lines. */
    Path writeConfig(Path folder, String more) throws IOException {
        return Files.writeString(folder.resolve("config.yaml"), more + """
                storageType: memory
                cluster:
                  name: whole-system-test
                workloads:
                  processes:
                    - name: sleeper
                      image: busybox:1.36
                      script:
                        commands: ["%sexec sleep %s"]
                      restartPolicy: Always
                      terminationGracePeriod: 2s
                """.formatted(before, seconds));
    }

    String seconds() {
        return seconds;
    }

    List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses().filter(process -> {
            Optional<String[]> arguments = process.info().arguments();
            return arguments.isPresent() && arguments.get().length == 1 && arguments.get()[0].equals(seconds);
        }).toList();
    }
}
