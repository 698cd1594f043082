package dev.highlander.server.up;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.fleet.PodCourse;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.fleet.Simulation.NodeGroup;
import dev.highlander.controlplane.node.fleet.Simulation.PodRule;
import dev.highlander.controlplane.node.fleet.Span;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A file that describes simulated nodes and the lifecycle of their pods.
 *
 * @param nodes groups of identical nodes
 * @param pods the lifecycle rules
 */
record SimulationFile(
        @Field(doc = "Groups of identical nodes.", presence = Field.Presence.REQUIRED, max = 1000, listKey = "name") List<Nodes> nodes,
        @Field(doc = "What happens to pods; the first entry that matches one counts.", max = 1000) List<Pods> pods) {

    /** A group of identical nodes. */
    record Nodes(
            @Field(doc = "The prefix of the nodes' names.", byDefault = "simulated", format = Format.NAME) String name,
            @Field(doc = "How many there are.", presence = Field.Presence.REQUIRED, min = 0, max = 50_000) int count,
            @Field(doc = "Cores of each.", byDefault = "32", format = Format.QUANTITY) String cpu,
            @Field(doc = "Memory of each.", byDefault = "128Gi", format = Format.QUANTITY) String memory,
            @Field(doc = "How many pods each takes.", byDefault = "110", min = 1, max = 10_000) int pods,
            @Field(doc = "What else each offers, such as nvidia.com/gpu.", names = Format.LABEL_NAME, format = Format.QUANTITY) Map<String, String> resources,
            @Field(doc = "Over how many zones they are spread.", byDefault = "3", min = 0, max = 1000) int zones,
            @Field(doc = "Further labels of the nodes.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> labels) {
        private NodeGroup group() {
            Map<String, Quantity> capacity = new HashMap<>(Simulation.CAPACITY);
            capacity.put("cpu", new Quantity(cpu));
            capacity.put("memory", new Quantity(memory));
            capacity.put("pods", new Quantity(Integer.toString(pods)));
            resources.forEach((resource, amount) -> capacity.put(resource, new Quantity(amount)));
            return new NodeGroup(name, count, capacity, zones, labels, List.of());
        }
    }

    /** The lifecycle of matching pods. */
    record Pods(
            @Field(doc = "Which pods: those with all of these labels; all pods by default.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> match,
            @Field(doc = "How long it takes until containers run, such as 2s or 2s..5s.", byDefault = "0s") String starts,
            @Field(doc = "How long it takes from then on until they are ready.", byDefault = "0s") String ready,
            @Field(doc = "How long they run; for ever by default.") Optional<String> runs,
            @Field(doc = "The exit code.", byDefault = "0", min = 0, max = 255) int exitCode,
            @Field(doc = "The percentage of runs that exit with 1 instead.", byDefault = "0", min = 0, max = 100) int fails,
            @Field(doc = "How long they take to terminate.", byDefault = "0s") String stops) {
        private PodRule rule() {
            return new PodRule(match, new PodCourse(Span.parse(starts), Span.parse(ready), runs.map(Span::parse),
                    exitCode, fails, Span.parse(stops)));
        }
    }

    /**
     * Parses an option's value: a number of default nodes, or a file.
     *
     * @throws UserError if it is neither; the message has a line for each problem in the file
     */
    static Simulation read(String option, String value) {
        if (value.matches("\\d{1,9}")) {
            try {
                return Simulation.ofNodes(Integer.parseInt(value));
            } catch (IllegalArgumentException e) {
                throw new UserError(option + " " + value + ": " + e.getMessage());
            }
        }
        Path file = Path.of(value);
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new UserError(option + " " + value + ": expected a number of nodes, or a file that describes them");
        }
        try {
            return parse(value, YamlDocument.text(Files.readAllBytes(file)));
        } catch (IOException e) {
            throw new UserError(option + " " + value + ": the file can't be read: " + e.getMessage());
        }
    }

    /** Applies {@code --simulated-jobs}, if it was given. */
    static Simulation withJobs(Simulation simulation, @Nullable String time) {
        if (time == null) {
            return simulation;
        }
        if (simulation.nodes().stream().allMatch(group -> group.count() == 0)) {
            throw new UserError("--simulated-jobs " + time + ": there are no simulated nodes; add --simulated-nodes 1");
        }
        try {
            return simulation.withJobsEndingAfter(Span.parse(time));
        } catch (IllegalArgumentException e) {
            throw new UserError("--simulated-jobs " + e.getMessage());
        }
    }

    /** Reads a file's text. */
    static Simulation parse(String name, String text) {
        Problems problems = new Problems();
        Optional<Value> document = YamlDocument.read(name, text, problems);
        Optional<SimulationFile> file = document
                .flatMap(value -> new Binder(Dialect.CONFIG_FILE, problems).read(SimulationFile.class, value, ""));
        if (file.isEmpty() || problems.hasErrors()) {
            throw new UserError(
                    problems.list().stream().map(Problem::toString)
                            .collect(Collectors.joining(System.lineSeparator())));
        }
        try {
            return new Simulation(file.get().nodes.stream().map(Nodes::group).toList(),
                    file.get().pods.stream().map(Pods::rule).toList());
        } catch (IllegalArgumentException e) {
            throw new UserError(name + ": " + e.getMessage());
        }
    }
}
