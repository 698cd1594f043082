package dev.highlander.workloads.pipeline.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.pipeline.plan.CopyState.Stage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TurnRulesTest {
    private static final Instant NOW = Instant.parse("2027-01-01T12:00:00Z");
    private static final Instant EARLIER = NOW.minusSeconds(3600);

    /** A letter for each copy: old, down, failing, starting (ready for too short), new or idle. An x marks the old ones that may go. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            oooooooo |      | xooooooo
            dooooooo |      | dooooooo
            sooooooo |      | sooooooo
            fooooooo |      | fooooooo
            ooodoooo |      | ooodoooo
            nooooooo |      | nxxooooo
            ndoooooo |      | ndxooooo
            ndsooooo |      | ndsooooo
            nnfooooo |      | nnfooooo
            noo      |      | nxo
            iioooooo |      | iixooooo
            oooooooo | 3    | xxxooooo
            nooooooo | 1    | nxoooooo
            oooooooo | 50%  | xxxxoooo
            oooo     | 1%   | xooo
            fooooooo | 3    | fooooooo
            fooo     | 100% | fxxx
            """)
    void limitsTheCopiesThatAreDown(String before, @Nullable String maxUnavailable, String expected) {
        List<CopyState> copies = new ArrayList<>();
        for (int i = 0; i < before.length(); i++) {
            char letter = before.charAt(i);
            Stage stage = Map.of('o', Stage.OLD, 'd', Stage.DOWN, 'f', Stage.FAILING, 'i', Stage.IDLE)
                    .getOrDefault(letter, Stage.NEW);
            copies.add(new CopyState("w-" + (copies.size() + 1), stage, Instant.EPOCH, EARLIER,
                    letter == 's' ? NOW.plusSeconds(1) : EARLIER, ""));
        }
        Set<String> waiting = new TurnRules(copies, Optional.ofNullable(maxUnavailable), "new", NOW).waiting().keySet();

        StringBuilder result = new StringBuilder(before);
        for (int i = 0; i < copies.size(); i++) {
            if (before.charAt(i) == 'o' && !waiting.contains(copies.get(i).name())) {
                result.setCharAt(i, 'x');
            }
        }
        assertThat(result).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({"3/old,false", "3/new,true", "2/old,true", "'',true"})
    void allGoTogetherOnlyIfNumberAndSpecHaveChanged(String mark, boolean waits) {
        assertThat(waiting(old("w-1", Instant.EPOCH, mark), old("w-2", Instant.EPOCH, mark)).containsKey("w-2"))
                .isEqualTo(waits);
    }

    @Test
    void aCopyThatTheOrderHasNotReachedProvesNothing() {
        List<CopyState> copies = new ArrayList<>(List.of(old("w-1", NOW, ""), old("w-2", NOW, "")));
        for (int number = 3; number <= 8; number++) {
            copies.add(new CopyState("w-" + number, Stage.NEW, Instant.EPOCH, EARLIER, EARLIER, ""));
        }
        assertThat(waiting(copies.toArray(CopyState[]::new))).containsOnlyKeys("w-2");
    }

    @Test
    void anOrderForOneCopyWaitsForNoOther() {
        Instant ordered = NOW.minusSeconds(2);
        assertThat(waiting(failing(Instant.EPOCH), old("w-2", ordered, ""))).isEmpty();
        assertThat(waiting(failing(Instant.EPOCH), old("w-2", NOW, ""))).as("more orders may follow").isNotEmpty();
        assertThat(waiting(failing(ordered), old("w-2", ordered, ""))).containsEntry("w-2", new Turn("2/new",
                "keeps its old program until w-1 works (0 of 2 copies are replaced); w-1 has failed: exit 1", true));
    }

    private static CopyState old(String name, Instant restartedAt, String mark) {
        return new CopyState(name, Stage.OLD, restartedAt, EARLIER, Instant.EPOCH, mark);
    }

    private static CopyState failing(Instant restartedAt) {
        return new CopyState("w-1", Stage.FAILING, restartedAt, NOW, Instant.EPOCH, "exit 1");
    }

    private static Map<String, Turn> waiting(CopyState... copies) {
        return new TurnRules(List.of(copies), Optional.empty(), "new", NOW).waiting();
    }
}
