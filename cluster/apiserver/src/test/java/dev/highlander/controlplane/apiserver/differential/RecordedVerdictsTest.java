package dev.highlander.controlplane.apiserver.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.differential.Case.Write;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Replays cases of the differential test against the verdicts that kube-apiserver 1.34.3 gave. */
class RecordedVerdictsTest {
    /** A line of {@code verdicts.jsonl}. */
    record Recorded(String id, Write write, ObjectNode edits, Verdict verdict) {}

    @Test
    void everyCaseGetsTheVerdictOfTheRealServer() throws IOException {
        List<Recorded> all = Json.mapper().readerFor(Recorded.class)
                .<Recorded>readValues(Sample.resource("verdicts.jsonl")).readAll();
        List<String> differences = new ArrayList<>();
        int replayed = 0;
        try (ServerInMemory server = new ServerInMemory()) {
            for (Sample sample : Sample.all()) {
                Kind kind = Objects.requireNonNull(sample.kindIn(server.kinds()));
                for (Write write : Write.values()) {
                    if (write == Write.UPDATE) {
                        sample.store(server::send, kind);
                    }
                    ObjectNode base = write == Write.CREATE ? sample.object() : sample.stored(server::send, kind);
                    for (Recorded recorded : all) {
                        if (recorded.id.equals(sample.id()) && recorded.write == write) {
                            replayed++;
                            Verdict ours = Verdict
                                    .of(new Case(write, recorded.edits).run(server::send, sample, kind, base));
                            if (!ours.equals(recorded.verdict)) {
                                differences.add(recorded + " but got " + ours);
                            }
                        }
                    }
                }
            }
        }
        assertThat(differences).isEmpty();
        assertThat(replayed).isPositive().isEqualTo(all.size());
    }
}
