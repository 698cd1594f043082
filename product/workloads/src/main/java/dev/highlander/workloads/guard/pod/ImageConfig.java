package dev.highlander.workloads.guard.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How an image starts and stops its program.
 *
 * @param digest of the manifest or index from which this was read
 * @param stopSignal empty if the image names none
 */
public record ImageConfig(String digest, List<String> entrypoint, List<String> cmd, String stopSignal) {
    private static final String STOP_SIGNAL = "HIGHLANDER_STOP_SIGNAL";
    /** The signals that the gate knows, except its default. */
    private static final Pattern SIGNAL = Pattern
            .compile("(SIG)?(HUP|INT|QUIT|ABRT|KILL|USR1|USR2|ALRM|PWR|WINCH|CONT|RTMIN\\+[0-9]{1,2})|[1-9][0-9]?");

    /** The registry is up, and rejects the credentials or asks for some. Unlike an outage, that does not pass by itself. */
    public static final class UnauthorizedException extends IOException {
        private static final long serialVersionUID = 1;

        public UnauthorizedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Where configurations come from. */
    public interface Source {
        /**
         * Reads the configuration of an image.
         *
         * @param architecture that of the nodes, if it is known
         * @throws IOException with the cause and, where there is one, the remedy
         */
        ImageConfig read(String image, Optional<String> architecture) throws IOException;
    }

    public ImageConfig {
        entrypoint = List.copyOf(entrypoint);
        cmd = List.copyOf(cmd);
    }

    /** The architecture that a pod's node selector demands. */
    public static Optional<String> architecture(PodSpec pod) {
        return Optional.ofNullable(pod.getNodeSelector()).map(labels -> labels.get("kubernetes.io/arch"));
    }

    /** Whether a container without a command has anything to run. */
    public boolean hasProgram(Container container) {
        return !entrypoint.isEmpty() || !cmd.isEmpty() || !container.getArgs().isEmpty();
    }

    /** Writes into a container without a command what its runtime would take from the image, and pins the image, so that a moved tag changes neither. */
    public void applyTo(Container container) {
        container.setCommand(literal(entrypoint));
        if (container.getArgs().isEmpty()) {
            container.setArgs(literal(cmd));
        }
        // A node knows an image that was loaded into it only by its tag.
        if (!container.getImage().contains("@") && !"Never".equals(container.getImagePullPolicy())) {
            container.setImage(container.getImage() + "@" + digest);
        }
        String signal = stopSignal.toUpperCase(Locale.ROOT);
        boolean chosen = (container.getLifecycle() != null && container.getLifecycle().getStopSignal() != null)
                || container.getEnv().stream().anyMatch(variable -> STOP_SIGNAL.equals(variable.getName()));
        if (!chosen && SIGNAL.matcher(signal).matches()) {
            container.setEnv(Stream
                    .concat(container.getEnv().stream(), Stream.of(new EnvVar(STOP_SIGNAL, signal, null))).toList());
        }
    }

    /** The same for a container that is guarded only if it has a command. If the image has no entry point, the arguments become that. */
    public void applyToSidecar(Container container) {
        applyTo(container);
        if (container.getCommand().isEmpty()) {
            container.setCommand(container.getArgs());
            container.setArgs(List.of());
        }
    }

    /** The kubelet expands {@code $(NAME)} and {@code $$} in a container's words, but not in the image's. */
    public static List<String> literal(List<String> words) {
        return words.stream().map(word -> word.replaceAll("\\$(?=[$(])", "\\$\\$")).toList();
    }
}
