package dev.highlander.controlplane.apiserver.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.apiserver.status.StatusException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardSelectorTest {
    // From the test vectors that the authors of the hash publish.
    @ParameterizedTest
    @CsvSource({"'',cbf29ce484222325", "a,af63dc4c8601ec8c", "foobar,85944171f73967e8"})
    void theHashIsTheOneOfFowlerNollAndVo(String text, String expected) {
        assertThat(Long.toHexString(ShardSelector.hash(text))).isEqualTo(expected);
    }

    @Test
    void theStartIsInAndTheEndIsOut() {
        // The hash of "a" is af63dc4c8601ec8c.
        assertThat(ShardSelector.parse("shardRange(object.metadata.uid,'0xaf63dc4c8601ec8c','0xaf63dc4c8601ec8d')")
                .matches("a", "")).isTrue();
        assertThat(ShardSelector.parse("shardRange(object.metadata.uid,'0x0000000000000000','0xaf63dc4c8601ec8c')")
                .matches("a", "")).isFalse();
        assertThat(ShardSelector.parse("shardRange(object.metadata.uid,'0xaf63dc4c8601ec8d','0x10000000000000000')")
                .matches("a", "")).isFalse();
        assertThat(
                ShardSelector.parse("shardRange(object.metadata.namespace,'0x8000000000000000','0x10000000000000000')")
                        .matches("", "a"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '`', value = {
        "` ` # empty shard selector",
        "shardRange(object.metadata.name, '0x0000000000000000', '0x8000000000000000') # unsupported field path",
        "shardRange(object.metadata.uid, '0x0000000000000000') # requires exactly 3 arguments, got 2",
        "shardRange(object.metadata.uid, 0, 1) # hexStart must be a string literal",
        "shardRange(object.metadata.uid, '0000000000000000', '0x8000000000000000') # must have '0x' prefix",
        "shardRange(object.metadata.uid, '0x', '0x8000000000000000') # hex value is required",
        "shardRange(object.metadata.uid, '0x000000000000000A', '0x8000000000000000') # invalid hex character",
        "shardRange(object.metadata.uid, '0x8000000000000000', '0x8000000000000000') # must be less than end",
        "shardRange(object.metadata.uid, '0x10000000000000000', '0x10000000000000000') # must be less than end",
        "shardRange(object.metadata.uid, '0x8000000000000000', '0x0000000000000000') # must be less than end",
        "shardRange(object.metadata.uid, '0x0000000000000000', '0x20000000000000000') # must be '0x10000000000000000'",
        "hashRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000') # unsupported function",
        "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000') && true # expected shardRange",
        "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000') || # expected shardRange",
        "object.metadata.uid # expected shardRange",
    })
    void rejectsInvalidSelectorWithReason(String selector, String reason) {
        assertThatThrownBy(() -> ShardSelector.parse(selector)).isInstanceOf(StatusException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void rangesOfTwoFieldsDoNotMix() {
        String uid = "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000')";

        assertThatThrownBy(() -> ShardSelector.parse(uid + " || " + uid.replace("uid", "namespace")))
                .hasMessageContaining("all shard ranges must use the same field");
    }
}
