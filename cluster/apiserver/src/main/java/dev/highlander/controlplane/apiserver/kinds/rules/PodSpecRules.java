package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;

/** Validates the PodSpec of a pod or pod template, reporting errors in the same order as Kubernetes. */
final class PodSpecRules {
    private static final List<String> RESTART_POLICIES = List.of("Always", "OnFailure", "Never");
    private static final List<String> DNS_POLICIES = List.of("ClusterFirstWithHostNet", "ClusterFirst", "Default",
            "None");
    private static final List<String> PREEMPTION_POLICIES = List.of("PreemptLowerPriority", "Never");
    private static final List<String> SYSTEMS = List.of("linux", "windows");

    private PodSpecRules() {}

    /** Validates a pod template's metadata and spec. */
    static void template(ObjectNode template, FieldPath path, Problems problems) {
        template(template, List.of(), path, problems);
    }

    /**
     * Validates a StatefulSet's pod template, which may also mount the volume claim templates named in {@code claims}.
     */
    static void template(ObjectNode template, List<String> claims, FieldPath path, Problems problems) {

        templateMetadata(template, path, problems);
        ObjectNode spec = Tree.view(template, "spec");
        spec(spec, true, claims, path.field("spec"), problems);
        if (!Tree.list(spec, "ephemeralContainers").isEmpty()) {
            problems.forbidden(path.field("spec").field("ephemeralContainers"),
                    "ephemeral containers not allowed in pod template");
        }
    }

    /**
     * Validates a PodSpec.
     *
     * @param spec the spec
     * @param template whether it belongs to a template instead of a pod
     * @param path its field path
     * @param problems collects the errors
     */
    static void spec(ObjectNode spec, boolean template, FieldPath path, Problems problems) {
        spec(spec, template, List.of(), path, problems);
    }

    private static void spec(ObjectNode spec, boolean template, List<String> claims, FieldPath path,
            Problems problems) {
        List<String> volumes = VolumeRules.all(Tree.list(spec, "volumes"), path.field("volumes"), problems);
        volumes.addAll(claims);
        ArrayNode containers = Tree.list(spec, "containers");
        ContainerRules.containers(containers, volumes, path.field("containers"), problems);
        ContainerRules.initContainers(Tree.list(spec, "initContainers"), containers, volumes,
                path.field("initContainers"), problems);
        ContainerRules.ephemeralContainers(spec, volumes, path.field("ephemeralContainers"), problems);
        Check.oneOf(spec, "restartPolicy", path, problems, RESTART_POLICIES);
        Check.oneOf(spec, "dnsPolicy", path, problems, DNS_POLICIES);
        MetadataRules.labels(Tree.view(spec, "nodeSelector"), path.field("nodeSelector"), problems);
        SecurityRules.pod(spec, template, path, problems);
        pullSecrets(Tree.list(spec, "imagePullSecrets"), path.field("imagePullSecrets"), problems);
        if (spec.get("affinity") instanceof ObjectNode affinity) {
            SchedulingRules.affinity(affinity, path.field("affinity"), problems);
        }
        dns(spec, path.field("dnsConfig"), problems);
        readinessGates(Tree.list(spec, "readinessGates"), path.field("readinessGates"), problems);
        SchedulingRules.gates(Tree.list(spec, "schedulingGates"), path.field("schedulingGates"), problems);
        SchedulingRules.spread(Tree.list(spec, "topologySpreadConstraints"), path.field("topologySpreadConstraints"),
                problems);
        namesAndNumbers(spec, path, problems);
        ContainerRules.inPod(spec, volumes, path, problems);
        PodLevelResources.check(spec, path, problems);
        PodLevelResources.checkClaims(spec, path, problems);
        OperatingSystemRules.check(spec, path, problems);
        ResourceRules.overhead(Tree.view(spec, "overhead"), path.field("overhead"), problems);
    }

    private static void namesAndNumbers(ObjectNode spec, FieldPath path, Problems problems) {
        Check.formatIfGiven(spec, "serviceAccountName", path, problems, NameFormats::dnsSubdomain);
        Check.formatIfGiven(spec, "nodeName", path, problems, NameFormats::dnsSubdomain);
        Check.within(spec, "activeDeadlineSeconds", 1, Integer.MAX_VALUE, path, problems);
        Check.formatIfGiven(spec, "hostname", path, problems, NameFormats::dnsLabel);
        Check.formatIfGiven(spec, "subdomain", path, problems, NameFormats::dnsLabel);
        SchedulingRules.tolerations(Tree.list(spec, "tolerations"), path.field("tolerations"), problems);
        hostAliases(spec, path, problems);
        Check.formatIfGiven(spec, "priorityClassName", path, problems, NameFormats::dnsSubdomain);
        Check.formatIfPresent(spec, "runtimeClassName", path, problems, NameFormats::dnsSubdomain);
        Check.oneOfIfGiven(spec, "preemptionPolicy", path, problems, PREEMPTION_POLICIES);
        if (spec.get("os") instanceof ObjectNode system) {
            if (Check.required(system, "name", path.field("os"), problems)
                    && !SYSTEMS.contains(Tree.text(system, "name"))) {
                problems.notSupported(path.field("os"), system.path("name"), SYSTEMS);
            }
        }
    }

    private static void pullSecrets(ArrayNode secrets, FieldPath path, Problems problems) {
        for (int i = 0; i < secrets.size(); i++) {
            // Kubernetes rejects only fields other than the name. An empty name is just a warning.
            if (secrets.get(i).size() != 1 && !secrets.get(i).isEmpty()) {
                problems.invalid(path.index(i), secrets.get(i), "only name may be set");
            }
        }
    }

    private static void dns(ObjectNode spec, FieldPath path, Problems problems) {
        ObjectNode config = Tree.object(spec, "dnsConfig");
        ArrayNode servers = Tree.list(config, "nameservers");
        if (Tree.text(spec, "dnsPolicy").equals("None")) {
            if (config == null) {
                problems.required(path, "must provide `dnsConfig` when `dnsPolicy` is None");
                return;
            }
            if (servers.isEmpty()) {
                problems.required(path.field("nameservers"),
                        "must provide at least one DNS nameserver when `dnsPolicy` is None");
            }
        }
        if (servers.size() > 3) {
            problems.invalid(path.field("nameservers"), servers, "must not have more than 3 nameservers");
        }
        for (int i = 0; i < servers.size(); i++) {
            IpRules.address(servers.get(i).asText(), path.field("nameservers").index(i), problems);
        }
        ArrayNode searches = Tree.list(config, "searches");
        if (searches.size() > 32 || String.join(" ", Tree.texts(config, "searches")).length() > 2048) {
            problems.invalid(path.field("searches"), searches,
                    "must not have more than 32 search paths or 2048 characters");
        }
        for (int i = 0; i < searches.size(); i++) {
            String search = searches.get(i).asText();
            String domain = search.endsWith(".") ? search.substring(0, search.length() - 1) : search;
            if (!search.equals(".")) {
                // A label may have underscores at its start and within, as in _sip._tcp.
                Check.format(domain, path.field("searches").index(i), problems, name -> NameFormats
                        .dnsSubdomain(name.replaceAll("(^|\\.)_(?=[a-z0-9])", "$1a").replace('_', '-')));
            }
        }
        ArrayNode options = Tree.list(config, "options");
        for (int i = 0; i < options.size(); i++) {
            if (Tree.text(options.get(i), "name").isEmpty()) {
                problems.required(path.field("options").index(i), "must not be empty");
            }
        }
    }

    private static void readinessGates(ArrayNode gates, FieldPath path, Problems problems) {
        for (int i = 0; i < gates.size(); i++) {
            Check.format(Tree.text(gates.get(i), "conditionType"), path.index(i).field("conditionType"), problems,
                    NameFormats::qualifiedName);
        }
    }

    private static void hostAliases(ObjectNode spec, FieldPath path, Problems problems) {
        Check.each(spec, "hostAliases", path, (alias, here) -> {
            IpRules.address(Tree.text(alias, "ip"), here.field("ip"), problems);
            Check.each(alias, "hostnames", here,
                    (name, at) -> Check.format(name.asText(), at, problems, NameFormats::dnsSubdomain));
        });
    }

    /** Kubernetes leaves {@code metadata} out of these paths. */
    static void templateMetadata(ObjectNode template, FieldPath path, Problems problems) {
        ObjectNode metadata = Tree.view(template, "metadata");
        MetadataRules.labels(Tree.view(metadata, "labels"), path.field("labels"), problems);
        MetadataRules.annotations(Tree.view(metadata, "annotations"), path.field("annotations"), problems);
        PodAnnotationRules.check(template, path.field("annotations"), problems);
    }
}
