package dev.highlander.controlplane.apiserver.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.differential.Case.Write;
import dev.highlander.controlplane.apiserver.differential.Mutator.Slot;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Needs a real server that holds nothing yet: {@code scripts/differential} starts one. */
@EnabledIfSystemProperty(named = "differential.url", matches = ".+")
class DifferentialTest {
    /** The differences that docs/reference/differences.md lists stay below this share of the cases. */
    private static final double KNOWN_DISAGREEMENT = 0.01;

    private final long seed = Long.getLong("differential.seed", 1);
    private final int casesPerField = Integer.getInteger("differential.cases", 3);
    private final Pattern only = Pattern.compile(System.getProperty("differential.only", ".+"));
    private final Mutator mutator = new Mutator();
    private final Report report = new Report();
    private final Set<String> recordedRules = new HashSet<>();
    private final List<String> recorded = new ArrayList<>();

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void bothServersAgree() throws IOException, GeneralSecurityException, InterruptedException {
        String url = System.getProperty("differential.url");
        Path credentials = Path.of(System.getProperty("differential.credentials"));
        Server real = Server.at(url, credentials);
        try (ServerInMemory server = new ServerInMemory()) {
            List<Sample> samples = Sample.all();
            for (Sample sample : samples) {
                Kind kind = sample.kindIn(server.kinds());
                if (kind != null) {
                    mutator.learn(kind.schema(), sample.object());
                }
            }
            for (Sample sample : samples) {
                compare(sample, Objects.requireNonNull(sample.kindIn(server.kinds())), real, server::send);
                Files.writeString(Path.of("target", "differential.txt"), report.toString());
            }
            Files.write(Path.of("target", "apiserver.jsonl"),
                    ProtobufRecording.lines(url, credentials, server.kinds()));
        }
        Files.write(Path.of("target", "verdicts.jsonl"), recorded);
        System.out.println("seed " + seed + ": " + report.summary());
        assertThat(report.disagreement()).as("share of cases that only one server accepts; see target/differential.txt")
                .isLessThan(KNOWN_DISAGREEMENT);
    }

    private void compare(Sample sample, Kind kind, Server real, Server ours) throws IOException {
        sample.awaitAcceptable(real, kind);
        for (Write write : Write.values()) {
            if (write == Write.UPDATE) {
                sample.store(real, kind);
                sample.store(ours, kind);
            }
            if (!only.matcher(sample.id()).matches() || (write == Write.STATUS && !kind.hasStatus())) {
                continue;
            }
            ObjectNode realBase = write == Write.CREATE ? sample.object() : sample.stored(real, kind);
            ObjectNode ourBase = write == Write.CREATE ? sample.object() : sample.stored(ours, kind);
            List<Case> listed = listed(sample, write);
            for (Case tried : Stream.concat(listed.stream(), random(sample, write, kind, ourBase).stream()).toList()) {
                Response expected = tried.run(real, sample, kind, realBase);
                if (report.add(sample, tried, expected, tried.run(ours, sample, kind, ourBase))) {
                    record(sample, tried, expected, listed.contains(tried));
                }
            }
        }
    }

    private static List<Case> listed(Sample sample, Write write) {
        List<Case> cases = new ArrayList<>(List.of(new Case(write, Json.object())));
        if (write == Write.STATUS) {
            cases.add(new Case(write, Json.object().set("/metadata/labels", Json.object().put("added", "a"))));
        } else {
            sample.values().forEachEntry((pointer, values) -> values
                    .forEach(value -> cases.add(new Case(write, Json.object().set(pointer, value)))));
        }
        return cases;
    }

    private List<Case> random(Sample sample, Write write, Kind kind, ObjectNode base) {
        RandomGenerator random = new SplittableRandom(seed ^ ((long) (sample.id() + write).hashCode() << 32));
        List<Slot> slots = new ArrayList<>(Mutator.slots(kind.schema(), base));
        slots.removeIf(slot -> slot.pointer().startsWith("/status") != (write == Write.STATUS)
                || (write != Write.CREATE && slot.pointer().equals("/metadata/name")));
        Set<Case> cases = new LinkedHashSet<>();
        for (Slot slot : slots) {
            for (int i = 0; i < casesPerField; i++) {
                cases.add(new Case(write, mutator.edits(slot, slots, random)));
            }
        }
        return List.copyOf(cases);
    }

    /** Keeps the listed cases, and one case for each field and reason that the real server rejects something for. */
    private void record(Sample sample, Case tried, Response real, boolean listed) throws IOException {
        Verdict verdict = Verdict.of(real);
        String edits = tried.edits().toString();
        boolean newRule = verdict.causes().size() == 1 && edits.length() < 200 && recordedRules.add(
                Report.general(verdict.causes().getFirst()).replaceFirst("^.*template\\.", "")
                        .replaceFirst("^metadata.*? ", "metadata ")
                        + (sample.id().startsWith("pod") ? "" : kindOfRule(sample, verdict)));
        if (listed || newRule) {
            recorded.add(Json.mapper().writeValueAsString(
                    new RecordedVerdictsTest.Recorded(sample.id(), tried.write(), tried.edits(), verdict)));
        }
    }

    /** The rules of metadata and of pod templates are the same for all kinds. */
    private static String kindOfRule(Sample sample, Verdict verdict) {
        String cause = verdict.causes().getFirst();
        return cause.startsWith("metadata") || cause.contains("template.") ? "" : sample.object().path("kind").asText();
    }
}
