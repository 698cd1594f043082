package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.guard.pod.InitFailures.PID_NAMESPACE;

import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InitFailures;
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
    /** The inits that the gate's {@code init.c} recognizes once they have failed. */
    private static final Pattern INIT = Pattern.compile(
            "(?:\\S*/)?(?:s6-overlay-suexec|s6-linux-init|systemd|openrc-init|runit|runit-init)|(?:/|(?:/usr)?/s?bin/)?init");
    /** Paths that mean an init even as an argument, which an entry point's {@code exec "$@"} starts. {@code /init} could be a directory. */
    private static final Pattern INIT_AS_ARGUMENT = Pattern.compile("(/usr)?/(sbin/init|lib/systemd/systemd)");
    private static final Pattern EXEC_IN_SCRIPT = Pattern.compile("\\bexec\\s+[\"']?([^\\s;\"']+)");
    /** Publishers who build their images on s6-overlay. */
    private static final Pattern S6_IMAGE = Pattern.compile("(^|/)(linuxserver|hotio)/");

    private InitWarnings() {}

    /** Of a pod with or without the guard. Its scripts are looked up among {@code neighbours}, the objects of its namespace. */
    static List<String> of(PodSpec pod, List<ManifestObject> neighbours) {
        List<String> warnings = new ArrayList<>();
        for (Container container : PodContainers.all(pod).toList()) {
            if (PodContainers.isGated(container) || !GuardedPod.isGuarded(pod)) {
                List<String> scripts = ConfigMapFile.namedBy(container, pod).stream()
                        .map(file -> file.contentIn(neighbours)).toList();
                of(container, scripts)
                        .ifPresent(warning -> warnings.add("container " + container.getName() + " " + warning));
            }
        }
        return warnings;
    }

    private static Optional<String> of(Container container, List<String> scripts) {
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
        return init(container, scripts).map(init -> "starts " + init
                + ". An init such as s6-overlay or systemd needs PID 1,"
                + " so it fails at its first guarded start. Without SYS_ADMIN it then keeps failing, or may lose ping and"
                + " ports below 1024. " + InitFailures.REMEDY + "; set it to false if this is no such init");
    }

    private static Optional<String> init(Container container, List<String> scripts) {
        if (container.getCommand().isEmpty() && S6_IMAGE.matcher(String.valueOf(container.getImage())).find()) {
            return Optional.of("an image that probably has an init");
        }
        List<String> all = Stream.concat(container.getCommand().stream(), container.getArgs().stream()).toList();
        List<String> words = all.subList(PodContainers.isGated(container) ? all.indexOf("--") + 1 : 0, all.size());
        List<String> programs = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i).strip();
            // A shell replaces itself with its only command, as in a Dockerfile's `CMD /init`.
            boolean isProgram = i == 0
                    ? !container.getCommand().isEmpty()
                    : i == 2 && words.getFirst().endsWith("sh") && words.get(1).equals("-c");
            if (isProgram || INIT_AS_ARGUMENT.matcher(word).matches()) {
                programs.add(word);
            }
        }
        Stream<String> executed = Stream.concat(words.stream(), scripts.stream()).flatMap(String::lines)
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> EXEC_IN_SCRIPT.matcher(line).results()).map(match -> match.group(1));
        return Stream.concat(programs.stream(), executed).filter(INIT.asMatchPredicate()).findFirst();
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
