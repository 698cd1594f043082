package dev.highlander.controlplane.apiserver.admission.podsecurity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.admission.podsecurity.Standard.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The controls of the Pod Security Standards, in Kubernetes' order and with its messages, which tools and people search for. */
final class PodChecks {
    private static final Set<String> DEFAULT_CAPABILITIES = Set.of("AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER",
            "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT");
    private static final Set<String> SAFE_VOLUMES = Set.of("name", "configMap", "csi", "downwardAPI", "emptyDir",
            "ephemeral", "image", "persistentVolumeClaim", "projected", "secret");
    private static final Set<String> CONFINED = Set.of("RuntimeDefault", "Localhost");
    private static final String APP_ARMOR = "container.apparmor.security.beta.kubernetes.io/";

    /** Maps each allowed value to the minor version that first allowed it. */
    private static final Map<String, Integer> SELINUX_TYPES = Map.of("", 0, "container_t", 0, "container_init_t", 0,
            "container_kvm_t", 0, "container_engine_t", 31);
    private static final Map<String, Integer> SAFE_SYSCTLS = Map.ofEntries(Map.entry("kernel.shm_rmid_forced", 0),
            Map.entry("net.ipv4.ip_local_port_range", 0), Map.entry("net.ipv4.tcp_syncookies", 0),
            Map.entry("net.ipv4.ping_group_range", 0), Map.entry("net.ipv4.ip_unprivileged_port_start", 0),
            Map.entry("net.ipv4.ip_local_reserved_ports", 27), Map.entry("net.ipv4.tcp_keepalive_time", 29),
            Map.entry("net.ipv4.tcp_fin_timeout", 29), Map.entry("net.ipv4.tcp_keepalive_intvl", 29),
            Map.entry("net.ipv4.tcp_keepalive_probes", 29), Map.entry("net.ipv4.tcp_rmem", 32),
            Map.entry("net.ipv4.tcp_wmem", 32));

    private final JsonNode annotations;
    private final JsonNode spec;
    private final JsonNode context;
    private final List<JsonNode> containers;
    private final int minor;
    private final List<Violation> violations = new ArrayList<>();

    /**
     * A control that a pod fails.
     *
     * @param reason the control's short name
     * @param detail which fields fail it
     */
    record Violation(String reason, String detail) {}

    private PodChecks(JsonNode pod, int minor) {
        this.annotations = pod.at("/metadata/annotations");
        this.spec = pod.path("spec");
        this.context = spec.path("securityContext");
        this.containers = containers(pod);
        this.minor = minor;
    }

    /** What a pod or pod template violates. */
    static List<Violation> check(Standard standard, JsonNode pod) {
        if (standard.level() == Level.PRIVILEGED || !pod.isObject()) {
            return List.of();
        }
        return new PodChecks(pod, standard.minor()).run(standard.level() == Level.RESTRICTED);
    }

    static List<JsonNode> containers(JsonNode pod) {
        return Stream.of("initContainers", "containers", "ephemeralContainers")
                .flatMap(list -> pod.path("spec").path(list).valueStream()).toList();
    }

    private List<Violation> run(boolean restricted) {
        boolean linux = minor < 25 || !spec.at("/os/name").asText().equals("windows");
        appArmor();
        if (!restricted || minor < 22) {
            addedCapabilities();
        }
        hostNamespaces();
        if (!restricted) {
            hostPaths();
        }
        hostPorts();
        if (minor >= 34) {
            probeHosts();
        }
        add("privileged",
                mustNot(containersWith(c -> c.path("privileged").asBoolean()), "securityContext.privileged=true"));
        procMount();
        seLinux();
        if (minor < 19) {
            seccompAnnotations();
        } else if (!restricted) {
            add("seccompProfile", unconfinedSeccomp());
        }
        sysctls();
        add("hostProcess", mustNot(podAndContainersWith(c -> c.at("/windowsOptions/hostProcess").asBoolean()),
                "securityContext.windowsOptions.hostProcess=true"));
        if (restricted) {
            restricted(linux);
        }
        return violations;
    }

    private void restricted(boolean linux) {
        if (minor >= 8 && linux) {
            add("allowPrivilegeEscalation != false",
                    must(containersWith(c -> c.path("allowPrivilegeEscalation").asBoolean(true)),
                            "securityContext.allowPrivilegeEscalation=false"));
        }
        if (minor >= 22 && linux) {
            add("unrestricted capabilities", join("; ",
                    must(containersWith(c -> texts(c.at("/capabilities/drop")).noneMatch("ALL"::equals)),
                            "securityContext.capabilities.drop=[\"ALL\"]"),
                    capabilitiesBeyond(Set.of("NET_BIND_SERVICE"))));
        }
        volumeTypes();
        runAsNonRoot();
        if (minor >= 23) {
            add("runAsUser=0", mustNot(podAndContainersWith(c -> c.path("runAsUser").asLong(-1) == 0), "runAsUser=0"));
        }
        if (minor >= 19 && linux) {
            String unconfined = unconfinedSeccomp();
            add("seccompProfile", !unconfined.isEmpty()
                    ? unconfined
                    : must(unsetIn("seccompProfile"),
                            "securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\""));
        }
    }

    private void appArmor() {
        Function<JsonNode, Stream<String>> unconfined = c -> unconfined(c.path("appArmorProfile"));
        List<String> annotated = annotations.propertyStream().filter(entry -> {
            String value = entry.getValue().asText();
            return entry.getKey().startsWith(APP_ARMOR) && !value.isEmpty() && !value.equals("runtime/default")
                    && !value.startsWith("localhost/");
        }).map(entry -> entry.getKey() + "=" + entry.getValue()).sorted().toList();
        List<String> values = Stream.concat(values(unconfined).stream(), annotated.stream()).toList();
        String setters = join(" and ", podAndContainersWith(any(unconfined)),
                annotated.isEmpty() ? "" : plural("annotation", annotated));
        add(plural("forbidden AppArmor profile", values),
                mustNot(setters, "AppArmor profile type to " + quoted(values)));
    }

    private void addedCapabilities() {
        add("non-default capabilities", capabilitiesBeyond(DEFAULT_CAPABILITIES));
    }

    private String capabilitiesBeyond(Set<String> allowed) {
        Function<JsonNode, Stream<String>> added = c -> texts(c.at("/capabilities/add"))
                .filter(name -> !allowed.contains(name));
        String setters = containersWith(any(added));
        return setters.isEmpty()
                ? ""
                : setters + " must not include " + quoted(values(added)) + " in securityContext.capabilities.add";
    }

    private void hostNamespaces() {
        add("host namespaces",
                Stream.of("hostNetwork", "hostPID", "hostIPC").filter(field -> spec.path(field).asBoolean())
                        .map(field -> field + "=true").collect(Collectors.joining(", ")));
    }

    private void hostPaths() {
        add("hostPath volumes",
                named("volume", spec.path("volumes").valueStream().filter(volume -> volume.has("hostPath")).toList()));
    }

    private void hostPorts() {
        Function<JsonNode, Stream<String>> ports = container -> container.path("ports").valueStream()
                .filter(port -> port.path("hostPort").asInt() != 0).map(port -> port.path("hostPort").asText());
        List<JsonNode> users = containers.stream().filter(any(ports)).toList();
        List<String> numbers = users.stream().flatMap(ports).distinct().sorted().toList();
        if (!users.isEmpty()) {
            add("hostPort", named("container", users) + uses(users) + plural("hostPort", numbers) + " "
                    + String.join(", ", numbers));
        }
    }

    private void probeHosts() {
        Function<JsonNode, Stream<String>> hosts = container -> Stream
                .of("livenessProbe", "readinessProbe", "startupProbe", "lifecycle")
                .flatMap(field -> container.path(field).findValuesAsText("host").stream())
                .filter(host -> !host.isEmpty());
        List<JsonNode> users = containers.stream().filter(any(hosts)).toList();
        List<String> names = users.stream().flatMap(hosts).distinct().sorted().toList();
        if (!users.isEmpty()) {
            add("probe or lifecycle host", named("container", users) + uses(users)
                    + plural("probe or lifecycle host", names) + " " + quoted(names));
        }
    }

    private void procMount() {
        Function<JsonNode, Stream<String>> types = c -> Stream.of(c.path("procMount").asText("Default"))
                .filter(type -> !type.equals("Default"));
        add("procMount", mustNot(containersWith(any(types)), "securityContext.procMount to " + quoted(values(types))));
    }

    private void seLinux() {
        Function<JsonNode, Stream<String>> types = c -> Stream.of(c.at("/seLinuxOptions/type").asText())
                .filter(type -> !isAllowed(SELINUX_TYPES, type));
        Predicate<JsonNode> user = c -> !c.at("/seLinuxOptions/user").asText().isEmpty();
        Predicate<JsonNode> role = c -> !c.at("/seLinuxOptions/role").asText().isEmpty();
        String setters = podAndContainersWith(any(types).or(user).or(role));
        List<String> found = values(types);
        if (!setters.isEmpty()) {
            add("seLinuxOptions", setters + " set forbidden securityContext.seLinuxOptions: " + join("; ",
                    found.isEmpty() ? "" : plural("type", found) + " " + quoted(found),
                    contexts().anyMatch(user) ? "user may not be set" : "",
                    contexts().anyMatch(role) ? "role may not be set" : ""));
        }
    }

    private void seccompAnnotations() {
        List<String> forbidden = Stream.concat(Stream.of("seccomp.security.alpha.kubernetes.io/pod"),
                containers.stream()
                        .map(c -> "container.seccomp.security.alpha.kubernetes.io/" + c.path("name").asText()))
                .filter(key -> annotations.has(key)
                        && !annotations.path(key).asText().matches("(?s)(runtime|docker)/default|localhost/.*"))
                .map(key -> key + "=" + annotations.path(key)).distinct().sorted().toList();
        if (!forbidden.isEmpty()) {
            add("seccompProfile", plural("forbidden annotation", forbidden) + " " + String.join(", ", forbidden));
        }
    }

    private String unconfinedSeccomp() {
        Function<JsonNode, Stream<String>> types = c -> unconfined(c.path("seccompProfile"));
        return mustNot(podAndContainersWith(any(types)),
                "securityContext.seccompProfile.type to " + quoted(values(types)));
    }

    private void sysctls() {
        add("forbidden sysctls", context.path("sysctls").valueStream().map(sysctl -> sysctl.path("name").asText())
                .filter(name -> !isAllowed(SAFE_SYSCTLS, name)).collect(Collectors.joining(", ")));
    }

    private void volumeTypes() {
        Function<JsonNode, Stream<String>> types = volume -> volume.propertyStream().map(Map.Entry::getKey)
                .filter(type -> !SAFE_VOLUMES.contains(type));
        List<JsonNode> volumes = spec.path("volumes").valueStream().filter(any(types)).toList();
        List<String> found = volumes.stream().flatMap(types).distinct().sorted().toList();
        if (!volumes.isEmpty()) {
            add("restricted volume types",
                    named("volume", volumes) + uses(volumes) + plural("restricted volume type", found) + " "
                            + quoted(found));
        }
    }

    private void runAsNonRoot() {
        String explicit = mustNot(podAndContainersWith(c -> !c.path("runAsNonRoot").asBoolean(true)),
                "securityContext.runAsNonRoot=false");
        add("runAsNonRoot != true",
                explicit.isEmpty() ? must(unsetIn("runAsNonRoot"), "securityContext.runAsNonRoot=true") : explicit);
    }

    private boolean isAllowed(Map<String, Integer> since, String name) {
        return since.containsKey(name) && minor >= since.get(name);
    }

    private void add(String reason, String detail) {
        if (!detail.isEmpty()) {
            violations.add(new Violation(reason, detail));
        }
    }

    /** The security contexts of the pod and of its containers. */
    private Stream<JsonNode> contexts() {
        return Stream.concat(Stream.of(context),
                containers.stream().map(container -> container.path("securityContext")));
    }

    private List<String> values(Function<JsonNode, Stream<String>> ofContext) {
        return contexts().flatMap(ofContext).distinct().sorted().toList();
    }

    /** Names the containers whose security context passes a test; empty if there are none. */
    private String containersWith(Predicate<JsonNode> test) {
        return named("container",
                containers.stream().filter(container -> test.test(container.path("securityContext"))).toList());
    }

    private String podAndContainersWith(Predicate<JsonNode> test) {
        return join(" and ", test.test(context) ? "pod" : "", containersWith(test));
    }

    /** Names the containers that neither set a field nor inherit it from the pod. */
    private String unsetIn(String field) {
        String unset = context.has(field) ? "" : containersWith(c -> !c.has(field));
        return unset.isEmpty() ? "" : "pod or " + unset;
    }

    private static Stream<String> unconfined(JsonNode profile) {
        return Stream.of(profile).filter(JsonNode::isObject).map(given -> given.path("type").asText())
                .filter(type -> !CONFINED.contains(type));
    }

    private static Predicate<JsonNode> any(Function<JsonNode, Stream<String>> found) {
        return node -> found.apply(node).findAny().isPresent();
    }

    private static Stream<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText);
    }

    private static String must(String who, String what) {
        return who.isEmpty() ? "" : who + " must set " + what;
    }

    private static String mustNot(String who, String what) {
        return who.isEmpty() ? "" : who + " must not set " + what;
    }

    private static String named(String noun, List<JsonNode> items) {
        return items.isEmpty()
                ? ""
                : plural(noun, items) + " " + quoted(items.stream().map(item -> item.path("name").asText()).toList());
    }

    private static String plural(String noun, List<?> items) {
        return items.size() == 1 ? noun : noun + "s";
    }

    private static String uses(List<?> subjects) {
        return subjects.size() == 1 ? " uses " : " use ";
    }

    private static String quoted(List<String> texts) {
        return "\"" + String.join("\", \"", texts) + "\"";
    }

    private static String join(String separator, String... parts) {
        return Arrays.stream(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(separator));
    }
}
