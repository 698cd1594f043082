package dev.highlander.bench.raft;

import dev.highlander.bench.election.ElectionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Reads a process's CPU time and memory from {@code /proc}. */
final class ProcessStats {
    /** The tick rate of {@code /proc/PID/stat} (USER_HZ), which is 100 on all common Linux builds. */
    private static final long TICKS_PER_SECOND = 100;
    /** The positions of {@code utime} and {@code stime}, counted after the command name, which may contain spaces. */
    private static final int USER = 11;
    private static final int SYSTEM = 12;
    private static final long KIBI = 1024;

    private ProcessStats() {}

    /**
     * A process's memory use.
     *
     * @param resident the current RSS in bytes (VmRSS)
     * @param peak the peak RSS in bytes (VmHWM)
     * @param threads the number of threads
     */
    record Memory(long resident, long peak, int threads) {}

    /** The CPU time so far, with a resolution of 10 ms. */
    static Duration processorTime(long pid) throws ElectionException {
        return processorTime(read(pid, "stat").getFirst());
    }

    static Duration processorTime(String stat) {
        String[] words = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Long.parseLong(words[USER]) + Long.parseLong(words[SYSTEM]);
        return Duration.ofMillis(ticks * 1000 / TICKS_PER_SECOND);
    }

    static Memory memory(long pid) throws ElectionException {
        return memory(read(pid, "status"));
    }

    static Memory memory(List<String> status) {
        return new Memory(number(status, "VmRSS") * KIBI, number(status, "VmHWM") * KIBI,
                (int) number(status, "Threads"));
    }

    private static long number(List<String> status, String field) {
        return status.stream().filter(line -> line.startsWith(field + ":"))
                .map(line -> line.substring(field.length() + 1).replace("kB", "").strip()).map(Long::valueOf)
                .findFirst().orElseThrow(() -> new IllegalArgumentException("no " + field + " in /proc/PID/status"));
    }

    private static List<String> read(long pid, String file) throws ElectionException {
        Path path = Path.of("/proc", Long.toString(pid), file);
        try {
            return Files.readAllLines(path);
        } catch (IOException e) {
            throw new ElectionException(path + " can't be read: " + e.getMessage(), e);
        }
    }
}
