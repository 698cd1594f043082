package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.host.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pseudo-terminals without native code: {@code script} allocates one and relays it to our pipes, and {@code stty}
 * resizes it.
 */
final class TerminalDevice {
    /** The terminal appears shortly after its process starts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    /** Major device number of the kernel's pseudo terminals, see devices.txt of its documentation. */
    private static final long PSEUDO_TERMINAL = 136;

    private TerminalDevice() {}

    /** Wraps a command to run in a new terminal, which also shows start-up errors. */
    static List<String> around(List<String> command) {
        String line = command.stream().map(ShellWords::quote)
                .collect(Collectors.joining(" ", "stty echo; exec 8>&2; exec ", ""));
        return List.of("script", "-qefc", line, "/dev/null");
    }

    /**
     * Sets the size of a terminal, in characters.
     *
     * @param program the process that allocated the terminal
     */
    static void resize(ProcessHandle program, int columns, int rows) throws IOException, InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        Optional<Path> device = below(program);
        while (device.isEmpty() && program.isAlive() && System.nanoTime() - end < 0) {
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            device = below(program);
        }
        if (device.isPresent()) {
            Machine.run(List.of("stty", "-F", device.get().toString(), "cols", Integer.toString(columns), "rows",
                    Integer.toString(rows)));
        }
    }

    private static Optional<Path> below(ProcessHandle program) {
        try (Stream<ProcessHandle> children = program.descendants()) {
            return children.flatMap(child -> ProcStat.of(child.pid()).stream()).map(ProcStat::terminal)
                    .filter(number -> ((number >> 8) & 0xfff) == PSEUDO_TERMINAL).findFirst()
                    .map(number -> Path.of("/dev/pts", Long.toString((number & 0xff) | ((number >> 12) & 0xfff00))));
        }
    }
}
