package dev.highlander.reconcile.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ParseCacheTest {
    @Test
    void aTextIsParsedAgainOnlyAfterTheCacheWasFull() {
        List<String> parsed = new ArrayList<>();
        ParseCache<String, Integer> cache = new ParseCache<>(2, text -> {
            parsed.add(text);
            return Integer.valueOf(text);
        });
        assertThat(Stream.of("1", "2", "1", "3", "1").map(cache::get)).containsExactly(1, 2, 1, 3, 1);
        assertThat(parsed).containsExactly("1", "2", "3", "1");
    }
}
