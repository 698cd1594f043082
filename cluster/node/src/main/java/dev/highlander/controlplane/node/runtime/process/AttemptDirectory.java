package dev.highlander.controlplane.node.runtime.process;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.host.HostProgram;
import dev.highlander.host.HostSignal;
import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that holds one attempt's entire state. Its files, in order of appearance:
 * <ul>
 * <li>{@code relay, init, launch, enter, streak}: written before the directory is renamed into place, so always
 *     complete.
 * <li>{@code reads, terminal}: written with them; markers for stdin and a TTY.
 * <li>{@code host, gated, unconfined}: written with them; a plain process's mode, the marker of its gate, and that of a run
 *     without a cgroup. Of the scripts it has only {@code launch}, in the format of {@link HostLauncher}.
 * <li>{@code stop-signal}: written with them; the name of a container's stop signal, unless that is SIGTERM.
 * <li>{@code archive}: a link to the folder in the node's log archive that has a host program's log instead of {@code log/}.
 * <li>{@code claim}: created once, by a hard link. Holds the supervisor's PID, start time, session and boot ID, or
 *     "void" if an agent has ensured that the attempt never runs.
 * <li>{@code pid}: the main process's PID and start time.
 * <li>{@code control, handlers}: a gate's FIFO for {@link GateControl}, and its socket for hooks and probes.
 * <li>{@code stdin, stdin.end}: FIFOs for the container's input and for signalling EOF.
 * <li>{@code stdout, stderr}: the raw output, which the agent converts into {@code log/}.
 * <li>{@code problem}: the launch script's error if the command could not run; otherwise empty.
 * <li>{@code stopping}: the agent has sent the stop signal. For a host program's run, it lists the sessions that must end.
 * <li>{@code interrupted}: a shutdown has sent SIGTERM to the supervisor.
 * <li>{@code remaining}: the processes for which a run waits after its command's exit.
 * <li>{@code exit}: the {@link GateExit}, which the supervisor writes over the blanks that the file has from the start.
 * <li>{@code signalled}: the processes that a {@link DescendingStop} has signalled.
 * <li>{@code ended}: the final state, written atomically by the agent once no process is left.
 * </ul>
 *
 * <p>After a power failure files may be empty. The boot ID then differs or is missing, so the attempt counts as ended.
 */
record AttemptDirectory(Attempt attempt, Path path, UnsavedEndings unsaved) {
    private static final Logger log = LoggerFactory.getLogger(AttemptDirectory.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String VOID = "void";
    /** The process name of a supervisor that cannot write the exit code. */
    private static final Pattern EXITED_NAME = Pattern.compile("exited ([0-9]{1,3})(?: ([0-9]{1,3}))?\n");
    private static final Pattern EXIT = Pattern.compile("([0-9]{1,3})(?: ([0-9]{1,3}))? end\\s*");

    /** The supervisor that owns the attempt. */
    record Claim(long pid, long start, long session, String boot) {}

    /** A session, by the PID and start time of its leader. */
    record Session(long id, long start) {}

    /** A process. The start time tells it from a later one with the same PID. */
    record ProcessId(long pid, long start) {}

    /** The final state in the {@code ended} file. Times are epoch milliseconds. */
    record Ending(String id, long startedAt, long finishedAt, int exitCode, String reason, String message) {}

    AttemptDirectory(Attempt attempt, Path path) {
        this(attempt, path, new UnsavedEndings());
    }

    Path file(String name) {
        return path.resolve(name);
    }

    /** Creates a file that only its owner can read. */
    void create(String name, String text) throws IOException {
        Files.createFile(file(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file(name), text);
    }

    /** The link is relative, so that it also holds in a copy of the data directory. */
    void archiveLogIn(Path folder) {
        try {
            Files.createSymbolicLink(file("archive"), path.toAbsolutePath().normalize().relativize(folder));
        } catch (IOException e) {
            log.warn("the log of container {} will be deleted with its pod: {}", attempt, e.toString());
        }
    }

    /** Its folder in the log archive, which need not exist. */
    Optional<Path> archiveFolder() throws IOException {
        if (!Files.isSymbolicLink(file("archive"))) {
            return Optional.empty();
        }
        return Optional.of(path.toAbsolutePath().resolve(Files.readSymbolicLink(file("archive"))).normalize());
    }

    /** Allocates the space for the exit code, so that it can be recorded on a full disk. */
    void reserveExitCode() throws IOException {
        create("exit", " ".repeat("255 255 end\n".length()));
    }

    /** Deletes the files with the variables and the command line, which only a running attempt needs. */
    void deleteSecrets() throws IOException {
        for (String name : List.of("environment", "command", "enter", "launch")) {
            Files.deleteIfExists(file(name));
        }
    }

    /** Makes sure that no supervisor will ever run this attempt; false when one already owns it. */
    boolean voidClaim() throws IOException {
        if (claimed()) {
            return isVoid(); // needs no write, which the disk may refuse
        }
        Path mark = file("claim." + VOID);
        Files.writeString(mark, VOID + "\n", StandardCharsets.US_ASCII);
        try {
            Files.createLink(file("claim"), mark);
            return true;
        } catch (FileAlreadyExistsException _) {
            return isVoid();
        }
    }

    private boolean isVoid() throws IOException {
        return VOID.equals(read("claim").orElse("").strip());
    }

    /** The owner; empty when nobody claimed it yet. */
    Optional<Claim> claim() throws IOException {
        String[] words = read("claim").orElse("").strip().split(" ", -1);
        return words.length != 4
                ? Optional.empty()
                : Optional.of(new Claim(number(words[0]), number(words[1]), number(words[2]), words[3]));
    }

    /** Selects the supervisor and the processes around it. In an attempt that 0.5.0 started, the command shares their session. */
    Predicate<ProcStat> supervising(Claim claim) {
        return gated() || Files.exists(file("relay"))
                ? process -> process.session() == claim.session()
                : process -> process.pid() == claim.pid() || process.pid() == claim.session();
    }

    HostProgram.Mode mode() throws IOException {
        String name = read("host").orElse("");
        for (HostProgram.Mode mode : HostProgram.Mode.values()) {
            if (mode.name().equals(name)) {
                return mode;
            }
        }
        return HostProgram.Mode.CONTAINER;
    }

    HostSignal stopSignal() throws IOException {
        return HostSignal.parse(read("stop-signal").orElse("")).orElse(HostSignal.TERM);
    }

    /** Whether it has no cgroup, and processes may outlive it. */
    boolean unconfined() {
        return Files.exists(file("unconfined"));
    }

    /** Whether it is a plain process below a gate. One that 0.10.0 has started has a shell instead. */
    boolean gated() {
        return Files.exists(file("gated"));
    }

    boolean interrupted() {
        return Files.exists(file("interrupted"));
    }

    boolean stopping() {
        return Files.exists(file("stopping"));
    }

    /** Notes that the attempt is being stopped, together with these sessions. On a full disk the stop goes on without the note. */
    void markStopping(Collection<Session> sessions) {
        append("stopping", sessions.stream().map(session -> session.id() + " " + session.start() + " end\n"));
    }

    /** The command's session, and those that {@link #markStopping} has noted. */
    Set<Session> sessions() throws IOException {
        Set<Session> sessions = new HashSet<>();
        mainProcess().ifPresent(main -> sessions.add(new Session(main.pid(), main.start())));
        listedIn("stopping").forEach(leader -> sessions.add(new Session(leader.pid(), leader.start())));
        return sessions;
    }

    void markSignalled(Collection<ProcStat> processes) {
        if (!processes.isEmpty()) {
            append("signalled", processes.stream().map(process -> process.pid() + " " + process.start() + " end\n"));
        }
    }

    List<ProcessId> signalled() throws IOException {
        return listedIn("signalled");
    }

    private void append(String name, Stream<String> lines) {
        try {
            Files.writeString(file(name), lines.collect(Collectors.joining()), StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            log.debug("container {} is not marked as {}: {}", attempt, name, e.toString());
        }
    }

    private List<ProcessId> listedIn(String name) throws IOException {
        List<ProcessId> processes = new ArrayList<>();
        for (String line : read(name).orElse("").lines().toList()) {
            String[] words = line.split(" ", -1);
            if (words.length == 3 && words[2].equals("end")) {
                processes.add(new ProcessId(number(words[0]), number(words[1])));
            }
        }
        return processes;
    }

    boolean claimed() {
        return Files.exists(file("claim"));
    }

    Optional<ProcessId> mainProcess() throws IOException {
        return listedIn("pid").stream().findFirst();
    }

    /** A plain process's command; empty unless it is alive. */
    Optional<ProcessId> liveCommand() throws IOException {
        return mainProcess().filter(process -> ProcStat.alive(process.pid(), process.start()));
    }

    /** The topmost processes for which a run's gate waits, after the command's exit. */
    List<Long> remaining() throws IOException {
        return read("remaining").orElse("").lines().map(AttemptDirectory::number).sorted().toList();
    }

    /** The command's exit code, once it has exited. */
    Optional<Integer> exitCode() throws IOException {
        return exit().map(GateExit::code);
    }

    Optional<GateExit> exit() throws IOException {
        // In this order, because the supervisor exits after the write.
        Optional<GateExit> unwritten = unwrittenExit();
        return unwritten.isPresent() ? unwritten : writtenExit();
    }

    /** The exit that the supervisor shows as its process name, while it waits for a disk that refuses the write. */
    Optional<GateExit> unwrittenExit() throws IOException {
        Claim claim = claim().orElse(null);
        if (claim == null) {
            return Optional.empty();
        }
        Matcher name = EXITED_NAME.matcher(ProcStat.name(claim.pid()));
        boolean shown = name.matches() && ProcStat.alive(claim.pid(), claim.start());
        return shown ? Optional.of(GateExit.of(name)) : Optional.empty();
    }

    Optional<GateExit> writtenExit() throws IOException {
        Matcher text = EXIT.matcher(read("exit").orElse(""));
        return text.matches() ? Optional.of(GateExit.of(text)) : Optional.empty();
    }

    int streak() throws IOException {
        return (int) number(read("streak").orElse("0").strip());
    }

    String problem() throws IOException {
        return read("problem").orElse("").strip();
    }

    /** Whether no process is left, and the result is known. */
    boolean ended() {
        return unsaved.get(attempt) != null || isEndingSaved();
    }

    boolean isEndingSaved() {
        return Files.exists(file("ended"));
    }

    void end(Ending ending) throws IOException {
        AtomicFile.write(file("ended"), JSON.writeValueAsBytes(ending));
        unsaved.remove(attempt);
    }

    /** When the file was last written; the given time when there is no such file. */
    Instant timeOf(String name, Instant otherwise) throws IOException {
        try {
            return Files.getLastModifiedTime(file(name)).toInstant();
        } catch (NoSuchFileException _) {
            return otherwise;
        }
    }

    /** Derives the container state from the files. */
    ContainerState state() throws IOException {
        Ending ending = ended() ? ending() : null;
        if (ending != null) {
            return new ContainerState.Exited(attempt, streak(), ending.id(), Instant.ofEpochMilli(ending.startedAt()),
                    Instant.ofEpochMilli(ending.finishedAt()), ending.exitCode(), ending.reason(), ending.message());
        }
        Optional<ProcessId> main = mainProcess();
        if (main.isEmpty()) {
            return new ContainerState.Creating(attempt, streak());
        }
        return new ContainerState.Running(attempt, streak(), id(), timeOf("pid", Instant.EPOCH));
    }

    /** Returns the container ID. PID, start time and boot ID are unique together. */
    String id() throws IOException {
        Optional<Claim> claim = claim();
        Optional<ProcessId> main = mainProcess();
        if (claim.isEmpty() || main.isEmpty()) {
            return "";
        }
        String boot = claim.get().boot();
        return main.get().pid() + "-" + main.get().start() + "-" + boot.substring(0, Math.min(8, boot.length()));
    }

    private @Nullable Ending ending() throws IOException {
        Ending inMemory = unsaved.get(attempt);
        if (inMemory != null) {
            return inMemory;
        }
        try {
            return JSON.readValue(Files.readAllBytes(file("ended")), Ending.class);
        } catch (NoSuchFileException _) {
            return null;
        } catch (com.fasterxml.jackson.core.JacksonException _) {
            // The file is empty after a power failure, which no process survives.
            return new Ending("", 0, 0, 137, "ContainerStatusUnknown",
                    "its exit status was lost in a power failure");
        }
    }

    private Optional<String> read(String name) throws IOException {
        if (!Files.exists(file(name))) {
            return Optional.empty(); // the usual result of each poll, and cheaper than an exception
        }
        try {
            return Optional.of(Files.readString(file(name), StandardCharsets.UTF_8));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private static long number(String word) {
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
