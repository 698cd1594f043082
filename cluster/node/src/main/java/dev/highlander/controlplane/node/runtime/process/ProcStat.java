package dev.highlander.controlplane.node.runtime.process;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The contents of {@code /proc/PID/stat}, see proc_pid_stat(5).
 *
 * @param state one letter; Z and X are dead
 * @param parent the parent's PID
 * @param session the session leader's PID
 * @param terminal the device number of the controlling terminal; 0 for none
 * @param cpuTicks user and system CPU time in ticks
 * @param start the start time in ticks since boot; with the PID it identifies a process until the next boot
 * @param pages resident memory in pages
 */
record ProcStat(long pid, char state, long parent, long session, long terminal, long cpuTicks, long start, long pages) {
    private static final Path PROC = Path.of("/proc");
    /** Enough for the fields that are used. */
    private static final int MAX_LINE_BYTES = 640;
    private static final int MAX_LISTINGS = 4;

    static Optional<ProcStat> of(long pid) {
        // A search reads this for every process, and Files.readString makes more system calls.
        try (InputStream file = new FileInputStream("/proc/" + pid + "/stat")) {
            byte[] line = new byte[MAX_LINE_BYTES];
            int length = file.read(line);
            return length <= 0
                    ? Optional.empty()
                    : Optional.of(parse(new String(line, 0, length, StandardCharsets.ISO_8859_1)));
        } catch (IOException _) {
            return Optional.empty(); // gone before or while we read
        }
    }

    /** The contents of {@code /proc/PID/comm}; empty if the process is gone. */
    static String name(long pid) {
        try (InputStream file = new FileInputStream("/proc/" + pid + "/comm")) {
            return new String(file.readNBytes(MAX_LINE_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }

    /** All processes that this process can see. */
    static List<ProcStat> all() throws IOException {
        List<ProcStat> found = new ArrayList<>();
        boolean _ = visitAll(pid -> {
            Optional<ProcStat> process = of(pid);
            process.ifPresent(found::add);
            return process.isPresent() && process.get().alive();
        });
        return found;
    }

    /**
     * Passes each PID once to a visitor, which returns whether the process was still there. One that has exited since the
     * listing may have left a child, as a program does that goes into the background, so the listing is then repeated.
     *
     * @return false if processes kept exiting, so that one may have been missed
     */
    static boolean visitAll(LongPredicate visitor) throws IOException {
        Set<String> seen = new HashSet<>();
        boolean complete = false;
        for (int listing = 0; listing < MAX_LISTINGS && !complete; listing++) {
            String[] names = PROC.toFile().list();
            if (names == null) {
                throw new IOException("cannot list " + PROC);
            }
            complete = true;
            for (String name : names) {
                if (Character.isDigit(name.charAt(0)) && seen.add(name)) {
                    complete &= visitor.test(Long.parseLong(name));
                }
            }
        }
        return complete;
    }

    static ProcStat parse(String line) {
        // The name is in parentheses and may itself contain parentheses and spaces.
        int name = line.lastIndexOf(')');
        String[] fields = line.substring(name + 2).strip().split(" ", -1);
        return new ProcStat(Long.parseLong(line.substring(0, line.indexOf(' '))), fields[0].charAt(0),
                Long.parseLong(fields[1]), Long.parseLong(fields[3]), Long.parseLong(fields[4]),
                Long.parseLong(fields[11]) + Long.parseLong(fields[12]),
                Long.parseLong(fields[19]), Long.parseLong(fields[21]));
    }

    boolean alive() {
        return state != 'Z' && state != 'X';
    }

    /** Whether the process with this PID and start time is alive. */
    static boolean alive(long pid, long start) {
        return of(pid).filter(stat -> stat.start() == start && stat.alive()).isPresent();
    }
}
