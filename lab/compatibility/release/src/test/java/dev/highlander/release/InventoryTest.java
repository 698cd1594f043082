package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InventoryTest {
    @Test
    void anEntryMayBeAddedButNotRemoved() throws IOException {
        assertThat(Inventory.parse("a\nb").breaksIn(Inventory.parse("b\nc"))).containsExactly("a: removed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"enum":["a"]}                 | {"enum":["a","b"]}
            {"enum":["a"]}                 | {}
            {"type":"string"}              | {"type":["string","null"]}
            {"required":["a","b"]}         | {"required":["a"]}
            {"required":["a"]}             | {}
            {"required":["a"]}             | {"anyOf":[{"required":["a"]},{"required":["b"]}]}
            {"anyOf":[{"required":["a"]}]} | {}
            {"maxLength":3}                | {"maxLength":4}
            {"minimum":1}                  | {"minimum":0}
            {"minimum":0}                  | {}
            {"pattern":"^a$"}              | {}
            {"additionalProperties":false} | {}
            {"x-kubernetes-validations":["self > 0"]} | {}
            """)
    void wideningPassesAndNarrowingFails(String narrow, String wide) throws IOException {
        assertThat(breaks(narrow, wide)).isEmpty();
        assertThat(breaks(wide, narrow)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"default":1}      | {"default":2}
            {"default":1}      | {}
            {"type":"string"}  | {"type":"integer"}
            {"pattern":"^a$"}  | {"pattern":"^b$"}
            {"metric":"GAUGE"} | {"metric":"COUNTER"}
            {"json":"STRING"}  | {"json":"NUMBER"}
            """)
    void aChangeFailsInBothDirections(String one, String other) throws IOException {
        assertThat(breaks(one, other)).hasSize(1);
        assertThat(breaks(other, one)).hasSize(1);
    }

    @Test
    void aNewRulePassesOnlyIfItIsAboutANewField() throws IOException {
        String rule = "field\t{\"x-kubernetes-validations\":[\"!has(self.a) || self.a > 0\"]}\nfield.a";
        assertThat(Inventory.parse("field").breaksIn(Inventory.parse(rule))).isEmpty();
        assertThat(Inventory.parse("field\nfield.a").breaksIn(Inventory.parse(rule))).hasSize(1);
    }

    private static List<String> breaks(String before, String after) throws IOException {
        return Inventory.parse("field\t" + before).breaksIn(Inventory.parse("field\t" + after));
    }
}
