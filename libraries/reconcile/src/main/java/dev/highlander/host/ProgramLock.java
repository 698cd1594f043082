package dev.highlander.host;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a host program with {@code failover} needs before it starts: its lock, which is a Lease that nobody renews, and a lease of its
 * server. The pod carries these settings as a variable, like those of {@link HostProgram}.
 *
 * @param name the lock's name in the pod's namespace
 * @param leaseDuration that of the server's lease
 * @param outageTolerance for how long witnesses may extend the server's lease; zero for no witnesses
 * @param work names what a process does only once; empty for one that always runs, and for a job
 */
public record ProgramLock(String name, Duration leaseDuration, Duration outageTolerance, String work) {
    /** The directory of the servers' grants and fuses. It is in memory, and only root can create it. */
    public static final Path LEASES = Path.of("/run/highlander-leases");

    static final String VARIABLE = "HIGHLANDER_HOST_LOCK";
    private static final String JOB_UID = "batch.kubernetes.io/controller-uid";
    private static final Pattern FORMAT = Pattern.compile("([a-z0-9.-]+),([0-9]{4,9}),([0-9]{1,9}),(.*)");

    /** Empty for a pod that needs no lock. */
    public static Optional<ProgramLock> of(@Nullable PodSpec pod) {
        if (pod == null || !HostProgram.failsOver(pod) || pod.getContainers().isEmpty()) {
            return Optional.empty();
        }
        Matcher settings = FORMAT.matcher(HostProgram.variable(pod.getContainers().getFirst(), VARIABLE));
        if (!settings.matches()) {
            return Optional.empty();
        }
        return Optional.of(new ProgramLock(settings.group(1), Duration.ofMillis(Long.parseLong(settings.group(2))),
                Duration.ofMillis(Long.parseLong(settings.group(3))), settings.group(4)));
    }

    public static boolean isNeededBy(@Nullable PodSpec pod) {
        return of(pod).isPresent();
    }

    /** Writes the settings into the pod of a host program. */
    public void applyTo(PodSpec pod) {
        Container main = pod.getContainers().getFirst();
        List<EnvVar> variables = new ArrayList<>(main.getEnv());
        variables.add(new EnvVar(VARIABLE,
                name + "," + leaseDuration.toMillis() + "," + outageTolerance.toMillis() + "," + work, null));
        main.setEnv(variables);
    }

    /** What a success of this pod completes, so that no other pod repeats it: its Job, or else {@link #work}. */
    public String workOf(Pod pod) {
        return pod.getMetadata().getLabels().getOrDefault(JOB_UID, work);
    }
}
