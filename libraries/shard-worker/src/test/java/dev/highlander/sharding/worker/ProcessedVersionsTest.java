package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessedVersionsTest {
    private static ObjectMeta object(int number, int version) {
        return new ObjectMetaBuilder().withUid("uid-" + number).withResourceVersion(Integer.toString(version)).build();
    }

    private static SlotSet slots(int from, int to) {
        return SlotSet.of(IntStream.range(from, to));
    }

    @Test
    void processedVersionsSurviveTwoHandOvers() {
        ProcessedVersions first = new ProcessedVersions();
        for (int i = 0; i < 100; i++) {
            first.done(object(i, 5), i);
        }
        ProcessedVersions second = new ProcessedVersions();
        second.adopt(slots(0, 50), first.release(slots(0, 50)));
        ProcessedVersions third = new ProcessedVersions();
        third.adopt(slots(0, 50), second.release(slots(0, 50)));
        assertThat(third.isDone(object(49, 5))).isTrue();
        assertThat(third.isDone(object(49, 6))).as("it has changed since").isFalse();
        assertThat(third.isDone(object(50, 5))).as("it has stayed").isFalse();
        assertThat(first.isDone(object(50, 5))).isTrue();
    }

    @Test
    void deletedObjectsAreForgottenButNotThoseThatAreLeaving() {
        ProcessedVersions marks = new ProcessedVersions();
        IntStream.range(0, 11_000).forEach(i -> marks.done(object(i, 5), i));
        marks.keep(slots(1, 2), 1, () -> Stream.of(object(0, 5)));
        assertThat(IntStream.range(0, 11_000).filter(i -> marks.isDone(object(i, 5)))).containsExactly(0, 1);
    }

    @Test
    void onePartFitsIntoAConfigMap() {
        ProcessedVersions marks = new ProcessedVersions();
        for (int i = 0; i < 70_000; i++) {
            marks.done(object(i, 5), i % SlotSet.SLOTS);
        }
        assertThat(marks.release(SlotSet.ALL).length).isBetween(1_000_000, 1 << 20);
    }
}
