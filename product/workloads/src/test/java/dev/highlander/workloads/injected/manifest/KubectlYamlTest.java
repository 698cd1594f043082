package dev.highlander.workloads.injected.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class KubectlYamlTest {
    private static final List<String> PARTS = List.of("", " ", "\n", "\t", "\r", "0", "1", "e", "x", "o", "b", ".", "_",
            ":", "-", "+", "#", "on", "No", "y", "null", "~", "inf", "'", "\"", "\\", "{", "[", "&", "*", "!", "|", ">",
            "%", "@", "=", "<<", "---", "2001-01-01", "ü", "\u0085", "word");

    @Test
    void keysAreSortedAndOnlyAmbiguousTextsAreQuoted() {
        ObjectNode object = ManifestObject.JSON.createObjectNode().put("script", "a\nb\n").put("port", 80);
        object.putArray("args").add("--grace").add("3000").add("on").add("128Mi").add("");
        assertThat(KubectlYaml.write(object)).isEqualTo("""
                args:
                - --grace
                - "3000"
                - "on"
                - 128Mi
                - ""
                port: 80
                script: |
                  a
                  b
                """);
    }

    @Test
    void everyTextIsReadBackAsItWas() {
        Random random = new Random(1);
        for (int i = 0; i < 3000; i++) {
            String text = random.ints(1 + random.nextInt(4), 0, PARTS.size()).mapToObj(PARTS::get)
                    .collect(Collectors.joining());
            JsonNode object = ManifestObject.JSON.createObjectNode().put("kind", "Test").put("text", text);
            String yaml = KubectlYaml.write(object);
            assertThat(Manifests.objects(yaml).getFirst().tree()).as(yaml).isEqualTo(object);
            assertThat(ManifestObject.JSON.<JsonNode>valueToTree(new Yaml().load(yaml))).as(yaml).isEqualTo(object);
        }
    }
}
