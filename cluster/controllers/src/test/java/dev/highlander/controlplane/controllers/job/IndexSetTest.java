package dev.highlander.controlplane.controllers.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexSetTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0|0", "0,1|0,1", "0,1,2|0-2", "5,3,4,9|3-5,9", "2-4,4-6|2-6", "x,1,-3,7-|1",
        "''|''", "8-30|8-19", "20|''", "3-1|''"})
    void isReadAndWrittenAsInAStatus(String text, String written) {
        assertThat(IndexSet.parse(text, 20)).hasToString(written);
    }

    @Test
    void aStatusWithoutIndexesIsEmpty() {
        assertThat(IndexSet.parse(null, 5)).isEqualTo(IndexSet.NONE);
    }

    @Property(seed = "1", tries = 300)
    void isASet(@ForAll @Size(max = 12) Set<@IntRange(max = 20) Integer> some,
            @ForAll @Size(max = 12) Set<@IntRange(max = 20) Integer> others, @ForAll @IntRange(max = 25) int count) {
        IndexSet set = IndexSet.of(some);
        assertThat(set.size()).isEqualTo(some.size());
        assertThat(IntStream.range(0, 30).filter(set::contains).boxed()).containsExactlyInAnyOrderElementsOf(some);
        assertThat(IndexSet.parse(set.toString(), 30)).isEqualTo(set);

        Set<Integer> all = new HashSet<>(some);
        all.addAll(others);
        assertThat(set.plus(IndexSet.of(others))).isEqualTo(IndexSet.of(all));
        assertThat(set.common(IndexSet.of(others))).isEqualTo(some.size() + others.size() - all.size());

        List<Integer> missing = IntStream.range(0, 15).filter(index -> !some.contains(index)).limit(count).boxed()
                .toList();
        assertThat(set.firstMissing(count, 15)).isEqualTo(missing);
    }
}
