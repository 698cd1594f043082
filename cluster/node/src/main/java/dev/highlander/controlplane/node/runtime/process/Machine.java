package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host's capabilities, detected by trying them.
 *
 * @param account our own
 * @param isolation the strongest isolation that works
 * @param cgroups the cgroups that we may create
 * @param tools the programs found
 * @param boot the boot ID; PIDs of another boot are meaningless
 */
record Machine(Account account, Isolation isolation, Cgroups cgroups, Tools tools, String boot) {
    /** The default search path of containers, also used for our own tools. */
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final Logger log = LoggerFactory.getLogger(Machine.class);
    /** The timeout of a host tool, which takes milliseconds unless it hangs. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * Detects the capabilities.
     *
     * @throws IOException if containers cannot run at all; the message names what is missing
     */
    static Machine detect() throws IOException, InterruptedException {
        if (!Files.isReadable(Path.of("/proc/self/stat"))) {
            throw new IOException("the process runtime needs Linux with /proc mounted");
        }
        String setpriv = which("setpriv");
        Tools tools = new Tools(setpriv, which("env"), supportsTerminals());
        if (which("setsid").isEmpty() || tools.env().isEmpty()) {
            throw new IOException(
                    "the process runtime needs the programs setsid (util-linux) and env (coreutils) in " + PATH);
        }
        long uid = Long.parseLong(output(List.of("id", "-u")).strip());
        boolean root = uid == 0;
        Isolation best = Isolation.NONE;
        for (Isolation candidate : Isolation.candidates(root)) {
            if ((!candidate.ownUser() || !setpriv.isEmpty()) && !which("nsenter").isEmpty() && works(candidate)) {
                best = candidate;
                break;
            }
        }
        String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"), StandardCharsets.US_ASCII).strip();
        Account own = Account.find(Long.toString(uid))
                .orElse(Account.unnamed(uid, System.getenv().getOrDefault("HOME", "/")));
        Machine machine = new Machine(own, best, Cgroups.detect(), tools, boot);
        log.info("process runtime: isolation={} cgroups={} root={} lacks={}", best.name(), machine.cgroups(), root,
                machine.lacks());
        return machine;
    }

    /** Returns a copy with other capabilities, to imitate a more restricted host. */
    Machine with(Isolation other, Cgroups groups) {
        return new Machine(account, other, groups, tools, boot);
    }

    /** Whether we may switch users. */
    boolean root() {
        return account.uid() == 0;
    }

    /** The hierarchies in which an attempt has a cgroup. */
    Cgroups cgroupsOf(AttemptDirectory directory) {
        return directory.unconfined() ? Cgroups.NONE : cgroups;
    }

    Set<Lack> lacks() {
        Set<Lack> lacks = EnumSet.noneOf(Lack.class);
        if (!isolation.mounts()) {
            lacks.add(Lack.MOUNTS);
        }
        if (!isolation.processes()) {
            lacks.add(Lack.PROCESSES);
        }
        if (!cgroups.limits()) {
            lacks.add(Lack.LIMITS);
        }
        if (!root() || tools.setpriv().isEmpty()) {
            lacks.add(Lack.USERS);
        }
        if (!tools.terminals()) {
            lacks.add(Lack.TERMINALS);
        }
        return lacks;
    }

    /** What this machine would need to mount volumes, if it lacks {@link Lack#MOUNTS}. */
    String missingForMounts() {
        List<String> programs = Stream.of("unshare", "nsenter", "mount", "setpriv")
                .filter(program -> which(program).isEmpty()).toList();
        if (!programs.isEmpty()) {
            return String.join(", ", programs) + " of util-linux";
        }
        return root()
                ? "the capability SYS_ADMIN (in Docker: --privileged)"
                : "root or unprivileged user namespaces (on Ubuntu: sysctl kernel.apparmor_restrict_unprivileged_userns=0)";
    }

    /** Checks for util-linux's {@code script}; other programs of that name do not return the command's exit code. */
    private static boolean supportsTerminals() throws InterruptedException {
        return !which("stty").isEmpty()
                && run(List.of("setsid", "-w", "script", "-qefc", "exit 3", "/dev/null")).exitCode() == 3;
    }

    private static boolean works(Isolation candidate) throws InterruptedException {
        List<String> words = new ArrayList<>(candidate.unshare());
        String trial = (candidate.processes() ? "mount -t proc proc /proc && " : "")
                + "mount -t tmpfs tmpfs /proc && mkdir /proc/a /proc/b && mount --bind /proc/a /proc/b";
        words.addAll(List.of("sh", "-c", trial));
        return run(words).exitCode() == 0;
    }

    private static String which(String program) {
        for (String directory : PATH.split(":", -1)) {
            Path candidate = Path.of(directory, program);
            if (Files.isExecutable(candidate)) {
                return candidate.toString();
            }
        }
        return "";
    }

    private static String output(List<String> words) throws InterruptedException {
        return run(words).output();
    }

    /** Runs a program with a clean environment, and discards its stderr. */
    static ProgramResult run(List<String> words) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().clear();
        builder.environment().put("PATH", PATH);
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        return ProgramResult.of(builder, TIMEOUT);
    }

    /** Whether the fork for {@link #run} has failed. The output is then the error. */
    static boolean couldNotStart(ProgramResult result) {
        return result.exitCode() == 127 && !result.output().isEmpty();
    }
}
