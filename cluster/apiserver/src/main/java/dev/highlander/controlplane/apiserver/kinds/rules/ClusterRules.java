package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.pki.PkiException;
import dev.highlander.pki.SigningRequest;
import java.util.List;

/** Validates PriorityClasses, RuntimeClasses, APIServices and CertificateSigningRequests. */
final class ClusterRules {
    private static final FieldPath SPEC = FieldPath.of("spec");
    private static final long HIGHEST_PRIORITY = 1_000_000_000;
    private static final List<String> SYSTEM_PRIORITY_CLASSES = List.of("system-node-critical",
            "system-cluster-critical");

    private ClusterRules() {}

    static void priorityClass(ObjectNode priorityClass, Problems problems) {
        String name = Tree.text(Tree.view(priorityClass, "metadata"), "name");
        if (name.startsWith("system-")) {
            if (!SYSTEM_PRIORITY_CLASSES.contains(name)) {
                problems.forbidden(FieldPath.of("metadata", "name"),
                        "priority class names with 'system-' prefix are reserved "
                                + "for system use only. error: no system priority class with name \"" + name + "\"");
            }
        } else if (Tree.number(priorityClass, "value") > HIGHEST_PRIORITY) {
            problems.forbidden(FieldPath.of("value"),
                    "maximum allowed value of a user defined priority is " + HIGHEST_PRIORITY);
        }
        Check.oneOfIfGiven(priorityClass, "preemptionPolicy", FieldPath.ROOT, problems,
                List.of("PreemptLowerPriority", "Never"));
    }

    static void priorityClassChange(ObjectNode updated, ObjectNode old, Problems problems) {
        if (Tree.number(updated, "value") != Tree.number(old, "value")) {
            problems.forbidden(FieldPath.of("value"), "may not be changed in an update.");
        }
        Check.unchanged(updated, old, "preemptionPolicy", FieldPath.ROOT, problems);
    }

    static void runtimeClass(ObjectNode runtimeClass, Problems problems) {
        Check.format(Tree.text(runtimeClass, "handler"), FieldPath.of("handler"), problems, NameFormats::dnsLabel);
        ResourceRules.overhead(Tree.view(runtimeClass.path("overhead"), "podFixed"), FieldPath.of("overhead"),
                problems);
        ObjectNode scheduling = Tree.view(runtimeClass, "scheduling");
        MetadataRules.labels(Tree.view(scheduling, "nodeSelector"), FieldPath.of("scheduling", "nodeSelector"),
                problems);
        Check.distinct(scheduling, "tolerations", FieldPath.of("scheduling"), problems);
        SchedulingRules.tolerations(Tree.list(scheduling, "tolerations"), FieldPath.of("scheduling", "tolerations"),
                problems);
    }

    static void runtimeClassChange(ObjectNode updated, ObjectNode old, Problems problems) {
        Check.unchanged(updated, old, "handler", FieldPath.ROOT, problems);
    }

    static void apiService(ObjectNode service, Problems problems) {
        ObjectNode spec = Tree.view(service, "spec");
        String group = Tree.text(spec, "group");
        String version = Tree.text(spec, "version");
        String name = Tree.text(Tree.view(service, "metadata"), "name");
        if (!name.equals(version + "." + group)) {
            problems.invalid(FieldPath.of("metadata", "name"), name,
                    "must be `spec.version+\".\"+spec.group`: \"" + version + "." + group + "\"");
        }
        if (!group.isEmpty()) {
            Check.format(group, SPEC.field("group"), problems, NameFormats::dnsSubdomain);
        } else if (!version.equals("v1")) {
            problems.required(SPEC.field("group"), "only v1 may have an empty group");
        }
        Check.format(version, SPEC.field("version"), problems, NameFormats::dns1035Label);
        if (Tree.number(spec, "groupPriorityMinimum") <= 0 || Tree.number(spec, "groupPriorityMinimum") > 20_000) {
            problems.invalid(SPEC.field("groupPriorityMinimum"), spec.path("groupPriorityMinimum"),
                    "must be positive and less than 20000");
        }
        if (Tree.number(spec, "versionPriority") <= 0 || Tree.number(spec, "versionPriority") > 1000) {
            problems.invalid(SPEC.field("versionPriority"), spec.path("versionPriority"),
                    "must be positive and less than 1000");
        }
        if (!Tree.has(spec, "service")) {
            if (Tree.has(spec, "caBundle")) {
                problems.invalid(SPEC.field("caBundle"), "", "local APIServices may not have a caBundle");
            }
            Check.invalidIf(Tree.flag(spec, "insecureSkipTLSVerify"), spec, "insecureSkipTLSVerify", SPEC, problems,
                    "local APIServices may not have insecureSkipTLSVerify");
            return;
        }
        Check.required(spec.path("service"), "namespace", SPEC.field("service"), problems);
        Check.required(spec.path("service"), "name", SPEC.field("service"), problems);
        Check.within(spec.path("service"), "port", 1, 65_535, SPEC.field("service"), problems);
        if (Tree.flag(spec, "insecureSkipTLSVerify") && Tree.has(spec, "caBundle")) {
            problems.invalid(SPEC.field("insecureSkipTLSVerify"), spec.path("insecureSkipTLSVerify"),
                    "may not be true if caBundle is present");
        }
    }

    static void signingRequest(ObjectNode request, Problems problems) {
        ObjectNode spec = Tree.view(request, "spec");
        if (Tree.list(spec, "usages").isEmpty()) {
            problems.required(SPEC.field("usages"), "usages must be provided");
        }
        Check.distinct(spec, "usages", SPEC, problems);
        try {
            SigningRequest.read(Tree.text(spec, "request"));
        } catch (PkiException e) {
            problems.invalid(SPEC.field("request"), "", String.valueOf(e.getMessage()));
        }
        String signer = Tree.text(spec, "signerName");
        int slash = signer.indexOf('/');
        if (signer.isEmpty()) {
            problems.required(SPEC.field("signerName"), "");
        } else if (signer.equals("kubernetes.io/legacy-unknown")) {
            problems.invalid(SPEC.field("signerName"), signer,
                    "the legacy signer is not available in this API version");
        } else if (slash < 0 || slash != signer.lastIndexOf('/') || slash == signer.length() - 1) {
            problems.invalid(SPEC.field("signerName"), signer, "must be a fully qualified domain and path of the form "
                    + "'example.com/signer-name'");
        } else {
            Check.format(signer.substring(0, slash), SPEC.field("signerName"), problems, NameFormats::dnsSubdomain);
        }
        Check.atLeast(spec, "expirationSeconds", 600, SPEC, problems,
                "may not specify a duration less than 600 seconds (10 minutes)");
    }
}
