package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.kinds.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Asks for every verb on every resource and subresource, as each of several identities. Bodies and selectors are
 * malformed, so a request ends soon after authorization, and only that can answer 403.
 */
final class AccessSweep {
    static final List<String> IDENTITIES = List.of("stranger", "viewer", "editor", "owner", "tenant", "reader",
            "named+sweepers",
            "system:kube-scheduler", "system:kube-controller-manager", "node:n1", "node:n2");
    /** The objects that n1 or a role has a relation to. Other resources are asked for the name n1. */
    private static final Map<String, String> NAMES = Map.of("pods", "p1", "secrets", "s1", "configmaps", "c1",
            "persistentvolumeclaims", "v1", "serviceaccounts", "app", "namespaces", "a");
    /** The verbs that only our nodes have, by resource; docs/security.md gives the reasons. */
    private static final Map<String, String> NODE_EXTRAS = Map.of("namespaces", "lw", "endpointslices", "lw",
            "storageclasses", "g",
            "persistentvolumeclaims", "lw", "persistentvolumes", "glwc");
    private static final String MALFORMED = "{metadata: {name: [x]}, propagationPolicy: x}";

    private AccessSweep() {}

    /** A resource in a namespace or cluster-wide, with its requests by the letters of their verbs. */
    record Target(String label, String resource, Map<Character, String> requests) {
        /** The letters of the verbs that a server authorizes, or a dash. */
        String authorized(AccessClient client, String who) throws IOException, InterruptedException {
            StringBuilder letters = new StringBuilder();
            for (var request : requests.entrySet()) {
                int status = client
                        .send(who, request.getValue(), request.getValue().startsWith("GET") ? "" : MALFORMED, true)
                        .status();
                if (status == 401 || status == 429) {
                    throw new IOException(request.getValue() + " as " + who + " got " + status);
                }
                if (status != 403) {
                    letters.append(request.getKey());
                }
            }
            return letters.isEmpty() ? "-" : letters.toString();
        }

        /** Applies the documented differences to the letters of Kubernetes 1.34. */
        String expected(String who, String recorded) {
            String granted = recorded + (who.startsWith("node:") ? NODE_EXTRAS.getOrDefault(resource, "") : "");
            if (resource.matches("pods/(exec|attach|portforward)") && !granted.contains("c")) {
                granted = granted.replace("g", "");
            }
            if (who.startsWith("node:") && resource.equals("resourceslices")) {
                granted = "";
            }
            String letters = requests.keySet().stream().map(String::valueOf).filter(granted::contains)
                    .collect(Collectors.joining());
            return letters.isEmpty() ? "-" : letters;
        }
    }

    static List<Target> targets(Collection<Kind> kinds) {
        List<Target> targets = new ArrayList<>();
        for (Kind kind : kinds) {
            String prefix = (kind.group().isEmpty() ? "/api/" : "/apis/") + kind.groupVersion().apiVersion();
            String namespace = kind.plural().equals("leases") ? "/@kube-node-lease/" : "/@a/";
            String collection = prefix + (kind.namespaced() ? namespace : "/") + kind.plural();
            String object = collection + "/" + NAMES.getOrDefault(kind.plural(), "n1");
            targets.add(new Target(object, kind.plural(), requests("glwcupdx", collection, object)));
            if (kind.namespaced()) {
                String everywhere = prefix + "/" + kind.plural();
                targets.add(new Target(everywhere, kind.plural(), requests("lw", everywhere, everywhere)));
            }
            for (String subresource : kind.subresources().keySet()) {
                String path = object + "/" + subresource;
                targets.add(new Target(path, kind.plural() + "/" + subresource, requests("gcupd", path, path)));
            }
        }
        targets.sort(Comparator.comparing(Target::label));
        return targets;
    }

    private static Map<Character, String> requests(String letters, String collection, String object) {
        Map<Character, String> requests = new LinkedHashMap<>();
        requests.put('g', "GET " + object);
        requests.put('l', "GET " + collection + "?labelSelector=(");
        requests.put('w', "GET " + collection + "?labelSelector=(&watch=1");
        requests.put('c', "POST " + collection);
        requests.put('u', "PUT " + object);
        requests.put('p', "APPLY " + object);
        requests.put('d', "DELETE " + object);
        requests.put('x', "DELETE " + collection);
        requests.keySet().removeIf(letter -> letters.indexOf(letter) < 0);
        return requests;
    }
}
