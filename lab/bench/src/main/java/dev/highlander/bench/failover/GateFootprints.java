package dev.highlander.bench.failover;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The idle resource use of a holder's gate and watchdog, and for comparison of release 0.2.0's Bash gate on the host.
 * Each gate has a running program.
 *
 * @param watchdog PID 1 of the agent's container, which 0.2.0 did not have
 */
record GateFootprints(Footprint gate, Footprint watchdog, Footprint bashGate) {
    private static final String BASH_GATE = "e93d3935:product/guard/src/main/resources/dev/highlander/guard/gate/gate.sh";
    private static final Duration LENGTH = Duration.ofSeconds(20);

    /** Needs the git history of the checkout. */
    static GateFootprints measure(Pod holder, Witness witness, Path folder)
            throws IOException, ElectionException, InterruptedException {
        String uid = holder.getMetadata().getUid();
        ProcessHandle gate = Processes.gateOf(uid).orElseThrow(() -> new IOException("found no gate in pod " + uid));
        ProcessHandle watchdog = Processes.watchdogsOf(List.of(uid)).stream().findFirst()
                .orElseThrow(() -> new IOException("found no watchdog in pod " + uid));
        Path script = Files.writeString(folder.resolve("gate.sh"),
                Processes.run(List.of("git", "-C", System.getProperty("highlander.home", "."), "show", BASH_GATE), ""));
        Path grant = Files.writeString(folder.resolve("grant"), "");
        Path status = Files.writeString(folder.resolve("status"), "");
        try (Child bash = Child.start("the Bash gate",
                List.of("bash", script.toString(), "--subreaper", grant.toString(),
                        status.toString(), "150", "0", "sleep", "60"),
                folder.resolve("gate.log"))) {
            ProcessHandle bashGate = ProcessHandle.of(bash.pid()).orElseThrow();
            witness.await("the Bash gate to wait", () -> says(status, " waiting "));
            // The gate's id, the epoch, the deadline in hundredths of a second, and the order.
            Files.writeString(grant, "%s 1 %s run\n".formatted(Files.readString(status).split(" ", -1)[0],
                    witness.now().plusMinutes(2).toMillis() / 10));
            witness.await("the Bash gate to run its program", () -> says(status, " running "));
            List<Footprint> all = Footprint.of(List.of(gate, watchdog, bashGate), witness, LENGTH);
            return new GateFootprints(all.get(0), all.get(1), all.get(2));
        }
    }

    private static boolean says(Path status, String state) {
        try {
            return Files.readString(status).contains(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
