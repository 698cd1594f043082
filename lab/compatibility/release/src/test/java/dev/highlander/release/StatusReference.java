package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.release.ReasonInventory.Reason;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.shard.ShardPhase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The page of phases, reasons and events. The product's enums and sources decide which there are, and a catalogue explains each. */
final class StatusReference {
    private static final String CATALOGUE = "lab/compatibility/release/src/test/resources/statuses.yaml";
    private static final String PROTECTION = "dev.highlander.workloads.guard.lease.Protection$State";
    private static final String REASON = "dev.highlander.workloads.base.reasons.Reason";

    private StatusReference() {}

    /** A table; each row has a name, its meaning, and what to do if anything. */
    record Section(String title, String column, String text, LinkedHashMap<String, List<String>> rows) {}

    static Markdown page(Path home) throws IOException, ReflectiveOperationException {
        Map<String, Section> sections = new ObjectMapper().convertValue(
                Inventory.yaml(Files.readString(home.resolve(CATALOGUE))),
                new TypeReference<LinkedHashMap<String, Section>>() {});
        Map<String, List<String>> enums = Map.of("phases", names(Phase.class), "shardPhases", names(ShardPhase.class),
                "protection", names(Class.forName(PROTECTION)));
        ReasonInventory inventory = new ReasonInventory(sources(home));
        List<String> controller = names(Class.forName(REASON));
        Set<String> literals = new HashSet<>(inventory.literals());
        literals.addAll(controller);

        enums.forEach((id, names) -> assertThat(rows(sections, id)).as("%s in %s", id, CATALOGUE)
                .containsExactlyInAnyOrderElementsOf(names));
        assertThat(Stream.concat(controller.stream().map(name -> new Reason(name, false, REASON)),
                inventory.reasons().stream()).filter(reason -> !isExplained(reason, sections)))
                .as("reasons that %s does not explain", CATALOGUE).isEmpty();
        assertThat(sections.keySet().stream().filter(id -> !enums.containsKey(id))
                .flatMap(id -> rows(sections, id).stream()).filter(name -> !literals.contains(name)))
                .as("reasons in %s that the code no longer has", CATALOGUE).isEmpty();

        Markdown page = new Markdown();
        sections.values().forEach(section -> page.block("## " + section.title).block(section.text).table(
                List.of(section.column, "meaning", "what to do"),
                section.rows.entrySet().stream().map(row -> List.of(Markdown.code(row.getKey()),
                        row.getValue().getFirst(), row.getValue().size() > 1 ? row.getValue().get(1) : "nothing"))
                        .toList()));
        return page;
    }

    private static boolean isExplained(Reason reason, Map<String, Section> sections) {
        List<String> places;
        if (reason.file().matches(".*/highlander/(sharding|app/(controller/)?shards)/.*")) {
            places = reason.event() ? List.of("shardEvents") : List.of("shardReasons", "scaling");
        } else {
            places = reason.event() ? List.of("events") : List.of("reasons", "phases", "events", "timeline");
        }
        return places.stream().anyMatch(id -> rows(sections, id).contains(reason.name()));
    }

    private static Set<String> rows(Map<String, Section> sections, String id) {
        return Objects.requireNonNull(sections.get(id), id).rows.keySet();
    }

    private static List<String> names(Class<?> enumeration) {
        return Stream.of(enumeration.getEnumConstants()).map(Object::toString).toList();
    }

    /** The product, and the libraries that declare conditions and events. */
    private static List<Path> sources(Path home) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("product/workloads", "product/sharding", "product/app", "libraries/reconcile",
                "libraries/resources")) {
            try (Stream<Path> files = Files.walk(home.resolve(module).resolve("src/main/java"))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }
}
