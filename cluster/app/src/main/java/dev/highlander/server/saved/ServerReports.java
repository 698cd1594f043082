package dev.highlander.server.saved;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the registered servers report of their config files, in an annotation of each Node. Immutable. */
public final class ServerReports {
    /** Marks the Node of an {@code up --address}. */
    public static final String API_PORT_LABEL = "highlander.plexobject.io/api-port";
    private static final String PREFIX = "workloads.highlander.plexobject.io/";
    private static final Pattern MINOR_VERSION = Pattern.compile("\\+highlander-0\\.([0-9]{1,4})\\.");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String annotation;
    private final boolean severalServers;
    private final Set<String> nodes = new TreeSet<>();
    /** The N of each server's version 0.N. */
    private final Map<String, Integer> minorVersions = new TreeMap<>();
    private final Map<String, Report> reports = new TreeMap<>();

    /**
     * One server's report.
     *
     * @param save the id of the saved set that it has applied; empty if there is none
     * @param files the {@link FileDigests#summary} of its files, {@link #NO_FILES} or {@link #UNKNOWN_FILES}
     * @param current whether its files have the workloads of that set
     * @param settings those of its own settings that change how it runs the saved workloads
     */
    record Report(String save, String files, boolean current, boolean leads, String settings) {
        /** It has no say in what is saved. */
        static final String NO_FILES = "none";
        /** It agrees with nobody. */
        static final String UNKNOWN_FILES = "unknown";

        private static Report parse(String text) {
            try {
                JsonNode json = JSON.readTree(text);
                return new Report(json.path("save").asText(), json.path("files").asText(),
                        json.path("current").asBoolean(),
                        json.path("leads").asBoolean(), json.path("settings").asText());
            } catch (JsonProcessingException _) {
                return new Report("", UNKNOWN_FILES, false, false, "an unreadable report");
            }
        }
    }

    ServerReports(List<Node> all, String tenant) {
        annotation = PREFIX + tenant;
        List<Node> servers = all.stream()
                .filter(node -> node.getMetadata().getLabels().containsKey(HostProgram.NODE_LABEL)).toList();
        severalServers = servers.size() > 1 && servers.stream().anyMatch(ServerReports::hasAddress);
        for (Node node : all) {
            String name = node.getMetadata().getName();
            String report = node.getMetadata().getAnnotations().get(annotation);
            nodes.add(name);
            minorVersions.put(name, minorVersion(node));
            if (report != null) {
                reports.put(name, Report.parse(report));
            }
        }
    }

    /** Whether a server has left, and none of the remaining ones of its tenant has the files that are saved. */
    public static boolean leavesOnlyOutdated(Node removed, List<Node> remaining) {
        for (String key : removed.getMetadata().getAnnotations().keySet()) {
            if (key.startsWith(PREFIX)) {
                List<Report> others = new ServerReports(remaining, key.substring(PREFIX.length())).reports.values()
                        .stream()
                        .filter(report -> !report.save.isEmpty()).toList();
                if (!others.isEmpty() && others.stream().noneMatch(Report::current)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a Node is that of an {@code up --address}. */
    static boolean hasAddress(Node node) {
        return node.getMetadata().getLabels().containsKey(API_PORT_LABEL);
    }

    /** Whether a host program could start on more than one machine. A server that is away counts too. */
    boolean areSeveralServers() {
        return severalServers;
    }

    /** Writes a server's report, unless it is there already or the server has not registered yet. */
    void publish(KubernetesClient client, String server, Report report) {
        if (nodes.contains(server) && !report.equals(reports.get(server))) {
            ObjectNode patch = JSON.createObjectNode();
            patch.withObject("/metadata/annotations").put(annotation, JSON.valueToTree(report).toString());
            client.nodes().withName(server).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        }
    }

    List<SaveRule.Peer> peersOf(String server, SavedSet saved) {
        List<SaveRule.Peer> peers = new ArrayList<>();
        reports.forEach((name, report) -> {
            if (!name.equals(server) && !report.files.equals(Report.NO_FILES)) {
                peers.add(new SaveRule.Peer(report.files, report.save.equals(saved.id())));
            }
        });
        return peers;
    }

    /** The others that are older than 0.{@code minor}.0. Just after its upgrade, a server's own Node still has the old version. */
    List<String> olderThan(int minor, String server) {
        return minorVersions.entrySet().stream().filter(other -> other.getValue() < minor).map(Map.Entry::getKey)
                .filter(name -> !name.equals(server)).toList();
    }

    /** Version 1.0 or later counts as newer than all others, and so does a Node that is no server. */
    public static int minorVersion(Node node) {
        if (node.getStatus() == null || node.getStatus().getNodeInfo() == null) {
            return Integer.MAX_VALUE;
        }
        Matcher version = MINOR_VERSION.matcher(String.valueOf(node.getStatus().getNodeInfo().getKubeletVersion()));
        return version.find() ? Integer.parseInt(version.group(1)) : Integer.MAX_VALUE;
    }

    /** The report of a former leader is enough, because each later one reads the set before it acts. */
    boolean leaderHasApplied(SavedSet saved) {
        return reports.values().stream().anyMatch(report -> report.leads && report.save.equals(saved.id()));
    }

    List<String> settingsOtherThan(String own) {
        return reports.entrySet().stream().filter(server -> !server.getValue().settings.equals(own))
                .map(server -> "server " + server.getKey() + " has " + server.getValue().settings
                        + ", but this one has " + own
                        + "; make them the same, or a change of leaders can restart programs and shift schedules")
                .toList();
    }

    /** Changes with a report or a registration, but not with a heartbeat. */
    String fingerprint() {
        return nodes + " " + severalServers + " " + minorVersions + " " + reports;
    }
}
