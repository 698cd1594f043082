package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.controlplane.node.runtime.internal.MachineFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Starts an attempt. If a fork or a write fails before its command runs, no attempt is left, so the same launch can be retried. */
record AttemptStarter(PodDirectories directories, Launcher launcher, AttemptWatch watch, Supervision supervision) {
    private static final int KEPT_ATTEMPTS = 2;
    /** The scripts' exit code after a failed write, and those of dash and bash after a failed fork. */
    private static final Set<Integer> SCRIPT_FAILURES = Set.of(125, 2, 254);

    /** After an {@link IOException} the command may have started. */
    void start(Launch launch, Optional<Path> archiveFolder) throws StartRefused, IOException, InterruptedException {
        AttemptDirectory directory;
        try {
            makeRoom(launch.attempt());
            directory = launcher.prepare(launch);
        } catch (IOException e) {
            throw MachineFaults.refusal(e);
        }
        archiveFolder.ifPresent(directory::archiveLogIn);

        OutputCollector output;
        Launcher.Report report;
        try {
            output = watch.watch(directory);
            report = launcher.spawn(directory, launch);
        } catch (IOException e) {
            discard(directory);
            throw MachineFaults.refusal(e);
        } catch (StartRefused e) {
            discard(directory);
            throw e;
        }
        if (report != Launcher.Report.OK) {
            abandon(directory, output, report);
        }
    }

    /** Checks that the container's earlier attempts have ended, and deletes the old ones. */
    private void makeRoom(Attempt attempt) throws StartRefused, IOException {
        List<AttemptDirectory> before = directories.attempts(attempt.pod()).getOrDefault(attempt.container(),
                List.of());
        for (AttemptDirectory earlier : before) {
            if (earlier.attempt().number() >= attempt.number() || !earlier.ended()) {
                throw new StartRefused("AlreadyStarted", "container " + attempt + " cannot be started: "
                        + earlier.attempt() + (earlier.ended() ? " was started before" : " has not ended"));
            }
        }
        for (AttemptDirectory earlier : before) {
            if (earlier.attempt().number() <= attempt.number() - KEPT_ATTEMPTS) {
                discard(earlier);
            }
        }
    }

    private void abandon(AttemptDirectory directory, OutputCollector output, Launcher.Report report)
            throws StartRefused, IOException, InterruptedException {
        boolean neverRan = report == Launcher.Report.EXITED ? failedBeforeCommand(directory) : directory.voidClaim();
        if (neverRan) {
            IOException cause;
            try {
                cause = new IOException("its supervisor failed: " + launcher.supervisorError(directory, report));
                supervision.kill(directory, output);
            } catch (IOException e) {
                cause = e;
            }
            discard(directory);
            throw MachineFaults.refusal(cause);
        }
        if (supervision.over(directory)) {
            supervision.settle(directory, output);
        } else {
            supervision.kill(directory, output);
        }
    }

    /**
     * For a supervisor that has exited without "ok". If it was killed, its child may live on. But a child that has not
     * recorded its PID yet dies when it writes "ok" to the closed pipe.
     */
    private static boolean failedBeforeCommand(AttemptDirectory directory) throws IOException {
        Optional<Integer> code = directory.exitCode();
        return code.isPresent() ? SCRIPT_FAILURES.contains(code.get()) : directory.mainProcess().isEmpty();
    }

    private void discard(AttemptDirectory directory) {
        watch.forget(directory.attempt());
        directories.discard(directory.attempt());
    }
}
