package dev.highlander.workloads.internal.inject;

import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.pod.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds containers that probably start an init system, which insists on being PID 1. In a guarded container the gate is PID 1. */
final class InitWarnings {
    private static final String PID_NAMESPACE = "HIGHLANDER_PID_NAMESPACE";
    /** The inits that the gate's {@code init.c} recognizes once they have failed. */
    private static final Pattern INIT = Pattern.compile(
            "(?:\\S*/)?(?:s6-overlay-suexec|s6-linux-init|systemd|openrc-init|runit|runit-init)|(?:/|(?:/usr)?/s?bin/)?init");
    private static final Pattern EXEC_IN_SCRIPT = Pattern.compile("\\bexec\\s+([^\\s;]+)");
    /** Publishers who build their images on s6-overlay. */
    private static final Pattern S6_IMAGE = Pattern.compile("(^|/)(linuxserver|hotio)/");

    private InitWarnings() {}

    /** Of a pod with or without the guard. */
    static List<String> of(PodSpec pod) {
        List<String> warnings = new ArrayList<>();
        for (Container container : PodContainers.all(pod).toList()) {
            if (PodContainers.isGated(container) || !GuardedPod.isGuarded(pod)) {
                of(container).ifPresent(warning -> warnings.add("container " + container.getName() + " " + warning));
            }
        }
        return warnings;
    }

    private static Optional<String> of(Container container) {
        if (hasSetting(container, "false")) {
            return Optional.empty();
        }
        if (hasSetting(container, "true")) {
            return hasSysAdmin(container)
                    ? Optional.empty()
                    : Optional.of("sets " + PID_NAMESPACE + " without SYS_ADMIN, so it needs a user namespace, which"
                            + " seccomp's RuntimeDefault forbids, and in which ping and ports below 1024 may fail;"
                            + " add that capability, or set `command` to the service itself");
        }
        return init(container).map(init -> "starts " + init + ". An init such as s6-overlay or systemd needs PID 1,"
                + " so it fails at its first guarded start. Without SYS_ADMIN it then keeps failing, or may lose ping and"
                + " ports below 1024. Set `command` to the service itself, or add SYS_ADMIN and set " + PID_NAMESPACE
                + "=true; set it to false if this is no such init");
    }

    private static Optional<String> init(Container container) {
        if (container.getCommand().isEmpty()) {
            return S6_IMAGE.matcher(String.valueOf(container.getImage())).find()
                    ? Optional.of("an image that probably has an init")
                    : Optional.empty();
        }
        List<String> all = Stream.concat(container.getCommand().stream(), container.getArgs().stream()).toList();
        List<String> words = all.subList(PodContainers.isGated(container) ? all.indexOf("--") + 1 : 0, all.size());
        Stream<String> executed = words.stream().flatMap(word -> EXEC_IN_SCRIPT.matcher(word).results())
                .map(match -> match.group(1));
        return Stream.concat(words.stream().limit(1), executed).filter(INIT.asMatchPredicate()).findFirst();
    }

    private static boolean hasSetting(Container container, String value) {
        return container.getEnv().stream()
                .anyMatch(variable -> PID_NAMESPACE.equals(variable.getName()) && value.equals(variable.getValue()));
    }

    private static boolean hasSysAdmin(Container container) {
        SecurityContext context = container.getSecurityContext();
        return context != null && (Boolean.TRUE.equals(context.getPrivileged()) || (context.getCapabilities() != null
                && context.getCapabilities().getAdd().stream().anyMatch(Set.of("SYS_ADMIN", "ALL")::contains)));
    }
}
