package dev.highlander.workloads.pipeline.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.controller.Workloads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuspensionRulesTest {
    private static final String A = "name: a, command: [work]";

    private final Map<WorkloadKey, String> suspended = new TreeMap<>();
    private final Map<WorkloadKey, Suspension> suspensions = new TreeMap<>();
    private List<Workload> file = List.of();
    private Instant now = Instant.parse("2027-03-01T12:00:00Z");

    @Test
    void aSuspensionCoversFutureCopiesAndAResumeEndsItForThoseThatAreGone() {
        edit(A);
        suspend("a");
        assertThat(edit(A + ", copies: 2")).containsExactly("a-1", "a-2");
        assertThat(edit(A + ", copies: 4")).hasSize(4);
        edit(A + ", copies: 2");
        resume("a-1");
        assertThat(edit(A + ", copies: 3")).containsExactly("a-2", "a-3");
        resume("a-2", "a-3");
        assertThat(suspended).isEmpty();
        assertThat(suspensions).isEmpty();
    }

    @Test
    void theSuspensionOfOneCopyStaysWithItsNumber() {
        edit(A + ", copies: 3");
        suspend("a-3");
        assertThat(edit(A + ", copies: 2")).isEmpty();
        assertThat(edit(A + ", copies: 4")).containsExactly("a-3");
        assertThat(edit("name: b, command: [work], copies: 4")).containsExactly("b-3");
        edit("name: b, command: [work], copies: 2");
        resume("b-1", "b-2");
        assertThat(suspended).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"name: a, command: [other]", "name: b, command: [work]",
        "name: b, namespace: shop, command: [work], restartPolicy: Always", "name: b, command: [work], copies: 1"})
    void itPassesToTheSameNameOrProgramForADay(String entry) {
        edit(A);
        suspend("a");
        edit();
        now = now.plus(Duration.ofHours(23));
        assertThat(edit(entry)).hasSize(1);
        assertThat(suspended.values()).containsExactly("ops");

        edit();
        now = now.plus(Duration.ofHours(25));
        assertThat(edit(entry)).isEmpty();
        assertThat(suspended).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"command: [other]", "command: [work], args: [x]", "command: [work], user: www",
        "command: [work], workingDir: /srv", "command: [work], env: {A: b}", "command: [work], envFile: /etc/a"})
    void itDoesNotPassToAnotherProgram(String fields) {
        edit(A);
        suspend("a");
        assertThat(edit("name: b, " + fields)).isEmpty();
    }

    @Test
    void itPrefersTheNameAndSparesAnEntryThatWasThereAlready() {
        edit(A, "name: twin, command: [work]");
        suspend("a");
        assertThat(edit("name: twin, command: [work]")).isEmpty();
        assertThat(edit("name: a, command: [other]", "name: b, command: [work]")).containsExactly("a");
    }

    @Test
    void itFollowsAnEditOfTheProgram() {
        edit(A);
        suspend("a");
        edit("name: a, command: [next]");
        assertThat(edit("name: b, command: [next]")).containsExactly("b");
    }

    @Test
    void whatAnEarlierVersionHasStoredIsTiedToItsEntryOrExpires() {
        List.of("a-1", "a-2", "resumed-3", "removed").forEach(name -> suspended.put(key(name), ""));
        String resumed = "name: resumed, command: [other], copies: ";
        edit(A + ", copies: 2", resumed + 2);
        assertThat(edit(A + ", copies: 3", resumed + 3)).containsExactly("a-1", "a-2", "a-3");
        assertThat(suspended).containsKey(key("removed"));

        now = now.plus(Duration.ofHours(25));
        suspended.keySet().removeIf(key -> key.name().startsWith("a-")); // as that version resumes
        assertThat(edit(A + ", copies: 4")).isEmpty();
        assertThat(suspended).isEmpty();
    }

    /** Returns the names of the file's workloads that are suspended. */
    private List<String> edit(String... entries) {
        file = new ArrayList<>();
        for (String entry : entries) {
            List<Workload> workloads = Workloads.copies("{" + entry + "}");
            assertThat(workloads).as(entry).isNotEmpty();
            file.addAll(workloads);
        }
        rules().apply();
        String once = suspended + " " + suspensions;
        rules().apply();
        assertThat(suspended + " " + suspensions).as("the rules are idempotent").isEqualTo(once);
        return file.stream().map(Workload::key).filter(suspended::containsKey).map(WorkloadKey::name).toList();
    }

    private void suspend(String name) {
        suspended.put(key(name), "ops");
        rules().apply();
    }

    private void resume(String... names) {
        for (String name : names) {
            rules().resume(key(name));
            rules().apply();
        }
    }

    private SuspensionRules rules() {
        return new SuspensionRules(suspended, suspensions, new SuspensionRules.File(FileEntry.of(file), true, _ -> now),
                now);
    }

    private static WorkloadKey key(String name) {
        return new WorkloadKey(WorkloadKind.PROCESS, "default", name);
    }
}
