package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine.ExitCode;

/** Finds the workloads behind a name that stands for several: that of a process with copies, or {@code NAMESPACE/*}. */
final class WorkloadGroups {
    private static final Pattern WILDCARD = Pattern.compile("[a-z0-9][-a-z0-9]*/\\*");

    /** One workload, or all copies of one process. {@code name} has its namespace. */
    record Member(String name, String kind) {
        Map<String, String> query() {
            return Map.of("kind", kind);
        }
    }

    /** Sends an order, and returns the exit code. */
    interface Order {
        int send(Member member) throws IOException, InterruptedException;
    }

    private WorkloadGroups() {}

    static boolean isWildcard(String name) {
        return WILDCARD.matcher(name).matches();
    }

    /** Validates the name of a workload or of a group, and returns it. */
    static String checked(String name) {
        return isWildcard(name) ? name : WorkloadChoice.checked(name);
    }

    /** Whether a workload of the console's list belongs to the group with this name. */
    static boolean includes(String name, JsonNode workload) {
        String namespace = workload.path("namespace").asText();
        String entry = workload.at("/details/copyOf").asText();
        return name.equals(namespace + "/*")
                || (!entry.isEmpty() && (name.equals(entry) || name.equals(namespace + "/" + entry)));
    }

    /**
     * The workloads of a group, with copies in the order of their numbers; none if the name is no group's.
     *
     * @throws UserError for a wildcard without a match, and for copies in several namespaces
     */
    static List<JsonNode> find(ConsoleClient console, WorkloadChoice choice, String name)
            throws IOException, InterruptedException {
        List<JsonNode> found = new ArrayList<>();
        Set<String> namespaces = new TreeSet<>();
        for (JsonNode kind : console.get("api/workloads", Map.of())) {
            for (JsonNode workload : kind) {
                String namespace = workload.path("namespace").asText();
                if (includes(name, workload) && choice.includes(workload, name.contains("/"))) {
                    found.add(workload);
                    namespaces.add(namespace);
                }
            }
        }
        if (found.isEmpty() && isWildcard(name)) {
            throw new UserError("no workload matches " + name + "; `highlander workloads` lists all");
        }
        if (namespaces.size() > 1) {
            throw new UserError(name + " is in the namespaces " + String.join(", ", namespaces)
                    + "; write it as NAMESPACE/" + name);
        }
        found.sort(Comparator.comparing(WorkloadGroups::entryOf).thenComparingInt(each -> nameOf(each).length())
                .thenComparing(WorkloadGroups::nameOf));
        return found;
    }

    /** Each workload by itself. */
    static List<Member> singly(List<JsonNode> workloads) {
        return workloads.stream().map(each -> member(each, nameOf(each))).toList();
    }

    /**
     * The workloads of a namespace that an order is for, with the copies of a process as one.
     *
     * @throws UserError if there are none
     */
    static List<Member> forOrder(ConsoleClient console, WorkloadChoice choice, String wildcard, String order)
            throws IOException, InterruptedException {
        List<Member> members = find(console, choice, wildcard).stream().filter(each -> takes(order, each))
                .map(each -> member(each, entryOf(each))).distinct().toList();
        if (members.isEmpty()) {
            throw new UserError("`" + order + "` applies to no workload of " + wildcard + "; `highlander workloads '"
                    + wildcard + "'` shows their kinds and phases");
        }
        return members;
    }

    /** One refusal does not keep the order from the others. Returns the exit code. */
    static int sendToEach(List<Member> members, PrintWriter err, Order order) throws IOException, InterruptedException {
        int code = ExitCode.OK;
        for (Member member : members) {
            try {
                code = Math.max(code, order.send(member));
            } catch (ConsoleException e) {
                if (e.code() != HttpURLConnection.HTTP_CONFLICT) {
                    throw e;
                }
                err.println("highlander: " + e.getMessage());
                code = ExitCode.SOFTWARE;
            }
        }
        return code;
    }

    private static boolean takes(String order, JsonNode workload) {
        if (workload.path("details").has("injected")) {
            return false;
        }
        boolean isJob = workload.path("type").asText().equals("cronjob");
        String phase = workload.path("phase").asText();
        return switch (order) {
            case "suspend", "resume" -> true;
            case "restart" -> !isJob && !phase.equals("Suspended") && !phase.equals("Stopping");
            case "signal" -> workload.path("details").has("pid");
            case "stop" -> workload.at("/details/activeJobs").asInt() > 0;
            default -> isJob;
        };
    }

    private static Member member(JsonNode workload, String name) {
        return new Member(workload.path("namespace").asText() + "/" + name, workload.path("type").asText());
    }

    private static String nameOf(JsonNode workload) {
        return workload.path("name").asText();
    }

    private static String entryOf(JsonNode workload) {
        return workload.at("/details/copyOf").asText(nameOf(workload));
    }
}
