package dev.highlander.guard.gate;

import dev.highlander.guard.agent.MemoryFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;

/** One epoch of a server's lease, and host programs under it. The test is the node, and renews the lease until it says otherwise. */
final class HostRig {
    static final long EPOCH = 7;
    /** In hundredths of a second. A slow machine must not miss a renewal, and a test waits this long for a deadline. */
    private static final long LEASE = 500;

    final Path epoch;
    private final GateRig rig;
    /** Guarded by this. */
    private boolean renewing = true;
    private String stopSignal = "TERM";

    HostRig(GateRig rig) throws IOException {
        this.rig = rig;
        this.epoch = Files.createDirectory(rig.folder.resolve("epoch"));
        Files.createFile(epoch.resolve("in-use"));
        boolean _ = renew();
        Thread _ = Thread.ofPlatform().daemon().start(() -> {
            try {
                while (renew()) {
                    Thread.sleep(100);
                }
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        rig.onClose(this::stopRenewing);
    }

    synchronized void stopRenewing() {
        renewing = false;
    }

    /** Replaces the renewals by a last grant of so many hundredths of a second. */
    synchronized void grant(long number, long left, String order) throws IOException {
        stopRenewing();
        write(number, left, order);
    }

    void grantForAnHour() throws IOException {
        grant(EPOCH, GateRig.HOUR, "run");
    }

    /** Applies to the programs that start from now on. */
    void useStopSignal(String name) {
        stopSignal = name;
    }

    /** Starts a script in the test's folder, as from a node that ignores some signals. Returns its reaper. */
    Process start(String attempt, String mode, String script) throws IOException {
        Path directory = Files.createDirectory(rig.folder.resolve(attempt));
        Files.createFile(directory.resolve("stdout"));
        Files.writeString(directory.resolve("launch"),
                String.join("\0", "d" + rig.folder, "ePATH=" + System.getenv("PATH"), "csh", "c-c", "c" + script, ""));
        return rig.start(List.of("sh", "-c", "trap '' HUP INT QUIT PIPE; exec \"$@\"", "sh",
                rig.tools.program().toString(), "host",
                directory.toString(), mode, "6000", stopSignal, "--lease", epoch.toString(), Long.toString(EPOCH),
                Long.toString(LEASE)));
    }

    /** Returns when the script has created the file {@code started}. */
    Process running(String attempt, String mode, String script) throws IOException {
        Process reaper = start(attempt, mode, script);
        rig.awaitFile("started");
        return reaper;
    }

    Process hook(String attempt, String script) throws IOException {
        return rig.start(List.of(rig.tools.program().toString(), "host-exec", attempt, "hook", "sh", "-c", script));
    }

    /** Waits for the exit code and flags. */
    String exit(String attempt) {
        rig.awaitFile(attempt + "/exit");
        return GateRig.eventually().until(() -> rig.read(attempt + "/exit"), text -> text.endsWith("end"));
    }

    boolean isInUse() throws IOException {
        try (FileChannel file = FileChannel.open(epoch.resolve("in-use"), StandardOpenOption.WRITE);
                FileLock lock = file.tryLock(0, 1, false)) {
            return lock == null;
        }
    }

    private synchronized boolean renew() throws IOException {
        if (renewing) {
            write(EPOCH, LEASE * 95 / 100, "run");
        }
        return renewing;
    }

    private void write(long number, long left, String order) throws IOException {
        new MemoryFile(epoch.resolve("grant"))
                .save(new UUID(0, 0) + " " + number + " " + (GateContract.bootClock() + left) + " " + order + "\n");
    }
}
