package dev.highlander.controlplane.node.network;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.PodDNSConfigOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A parsed {@code resolv.conf}. Pure.
 *
 * @param servers the name servers' addresses
 * @param searches the search domains
 * @param options options such as {@code ndots:5}, by name
 */
record ResolvConf(List<String> servers, List<String> searches, Map<String, String> options) {
    /** The resolver's limits on name servers and search domains. */
    private static final int MOST_SERVERS = 3;
    private static final int MOST_SEARCHES = 32;

    /** Parses a file, ignoring unknown directives. */
    static ResolvConf read(String text) {
        List<String> servers = new ArrayList<>();
        List<String> searches = new ArrayList<>();
        Map<String, String> options = new LinkedHashMap<>();
        for (String line : text.split("\n", -1)) {
            List<String> words = List.of(line.strip().split("\\s+", -1));
            List<String> values = words.subList(1, words.size());
            switch (words.getFirst()) {
                case "nameserver" -> servers.addAll(values);
                case "search", "domain" -> {
                    // The last line counts.
                    searches.clear();
                    searches.addAll(values);
                }
                case "options" -> values.forEach(option -> option(option, options));
                default -> {
                    // a comment or an unknown directive
                }
            }
        }
        return new ResolvConf(servers, searches, options);
    }

    /**
     * Derives a pod's configuration from this one, by its dnsPolicy and dnsConfig.
     *
     * @param cluster the cluster DNS address
     */
    ResolvConf of(Pod pod, String cluster) {
        String policy = requireNonNullElse(pod.getSpec().getDnsPolicy(), "ClusterFirst");
        boolean host = Boolean.TRUE.equals(pod.getSpec().getHostNetwork());
        ResolvConf base = switch (policy) {
            case "None" -> new ResolvConf(List.of(), List.of(), Map.of());
            case "Default" -> this;
            case "ClusterFirst" -> host ? this : clusterFirst(pod.getMetadata().getNamespace(), cluster);
            default -> clusterFirst(pod.getMetadata().getNamespace(), cluster);
        };
        PodDNSConfig wanted = pod.getSpec().getDnsConfig();
        return wanted == null ? base : base.with(wanted);
    }

    private ResolvConf clusterFirst(String namespace, String cluster) {
        List<String> domains = List.of(namespace + ".svc.cluster.local", "svc.cluster.local", "cluster.local");
        return new ResolvConf(List.of(cluster), join(domains, searches), Map.of("ndots", "ndots:5"));
    }

    private ResolvConf with(PodDNSConfig wanted) {
        Map<String, String> all = new LinkedHashMap<>(options);
        for (PodDNSConfigOption option : requireNonNullElse(wanted.getOptions(), List.<PodDNSConfigOption>of())) {
            String value = requireNonNullElse(option.getValue(), "");
            all.put(option.getName(), value.isEmpty() ? option.getName() : option.getName() + ":" + value);
        }
        return new ResolvConf(join(servers, requireNonNullElse(wanted.getNameservers(), List.of())),
                join(searches, requireNonNullElse(wanted.getSearches(), List.of())), all);
    }

    private static void option(String option, Map<String, String> options) {
        int colon = option.indexOf(':');
        options.put(colon < 0 ? option : option.substring(0, colon), option);
    }

    private static List<String> join(Collection<String> first, Collection<String> second) {
        LinkedHashSet<String> all = new LinkedHashSet<>(first);
        all.addAll(second);
        return List.copyOf(all);
    }

    /** The file's text. */
    String text() {
        StringBuilder text = new StringBuilder();
        if (!searches.isEmpty()) {
            text.append("search ").append(searches.stream().limit(MOST_SEARCHES).collect(Collectors.joining(" ")))
                    .append('\n');
        }
        servers.stream().limit(MOST_SERVERS)
                .forEach(server -> text.append("nameserver ").append(server).append('\n'));
        if (!options.isEmpty()) {
            text.append("options ").append(String.join(" ", options.values())).append('\n');
        }
        return text.toString();
    }
}
