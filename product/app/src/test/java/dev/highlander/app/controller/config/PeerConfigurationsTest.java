package dev.highlander.app.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.controller.config.PeerConfigurations.Decision;
import dev.highlander.app.controller.config.PeerConfigurations.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerConfigurationsTest {
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Map<String, Entry> entries = new HashMap<>();
    private final Map<String, PeerConfigurations> controllers = new HashMap<>();
    /** The digest of each controller that is alive. */
    private final Map<String, String> running = new TreeMap<>(Map.of("a", "one", "b", "one"));
    private final Set<String> alarmed = new HashSet<>();
    private int alarms;
    private int writes;
    private long seconds;

    @Test
    void controllersThatAgreeWriteOnceEach() {
        pass(600);
        assertThat(writes).isEqualTo(2);
        assertThat(alarms).isZero();
    }

    @Test
    void editsThatSpreadWithinTheGracePeriodRaiseNoAlarm() {
        for (int edit = 0; edit < 5; edit++) {
            running.put("a", "edit" + edit);
            pass(8);
            running.put("b", "edit" + edit);
        }
        pass(60);
        assertThat(alarms).isZero();
    }

    @Test
    void bothSidesReportALastingDifferenceUntilItEnds() {
        running.put("b", "two");
        pass(17);
        assertThat(alarmed).containsOnly("a", "b");
        running.put("b", "three");
        pass(2);
        assertThat(alarmed).containsOnly("a", "b");
        running.put("a", "three");
        pass(1);
        assertThat(alarmed).isEmpty();
    }

    @Test
    void theEntryOfACrashedControllerRaisesNoAlarmAndIsRemoved() {
        pass(1);
        running.remove("b");
        running.put("a", "two");
        pass(40);
        assertThat(alarms).isZero();
        assertThat(entries).containsOnlyKeys("a");
    }

    @Test
    void anAlarmEndsWhenTheOtherControllerDies() {
        running.put("b", "two");
        pass(20);
        running.remove("b");
        pass(32);
        assertThat(alarmed).doesNotContain("a");
    }

    @Test
    void entriesOfACrashLoopDoNotPileUp() {
        for (int i = 0; i < PeerConfigurations.MAX_IDLE_ENTRIES; i++) {
            entries.put("crashed" + i, new Entry("c", "one", 0));
        }
        pass(40);
        assertThat(entries).containsOnlyKeys("a", "b");
    }

    private void pass(int duration) {
        for (int i = 0; i < duration; i++) {
            long now = Duration.ofSeconds(++seconds).toNanos();
            running.forEach((id, digest) -> {
                Decision decision = controllers.computeIfAbsent(id, _ -> new PeerConfigurations(id, id))
                        .observe(Map.copyOf(entries), digest, GRACE, now);
                entries.keySet().removeAll(decision.expired());
                decision.publish().ifPresent(entry -> {
                    entries.put(id, Entry.parse(entry.text()).orElseThrow());
                    writes++;
                });
                alarmed.remove(id);
                if (!decision.differing().isEmpty()) {
                    alarmed.add(id);
                    alarms++;
                }
            });
        }
    }
}
