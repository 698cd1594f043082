package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator.Feature;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes YAML as kubectl does: with sorted keys, with quotes only where a text would otherwise be read as something else, and with lines as blocks. */
public final class KubectlYaml {
    private static final YAMLMapper YAML = YAMLMapper.builder().disable(Feature.SPLIT_LINES)
            .disable(Feature.WRITE_DOC_START_MARKER).build();
    /** At least what YAML 1.1 or 1.2 reads as a number, a time, a boolean, null or a merge key. */
    private static final Pattern NO_TEXT = Pattern.compile(
            "(?i)|[-+]?[0-9._][-+0-9a-fxotz._: ]*|[-+]?\\.(inf|nan)|y|n|yes|no|on|off|true|false|null|~|=|<<");

    private KubectlYaml() {}

    static String write(JsonNode node) {
        return write(node, true);
    }

    /** With the keys in the tree's order, for a file that people will edit. */
    public static String writeInOrder(JsonNode node) {
        return write(node, false);
    }

    private static String write(JsonNode node, boolean sorted) {
        StringWriter text = new StringWriter();
        try (YAMLGenerator yaml = YAML.getFactory().createGenerator(text)) {
            write(node, sorted, yaml);
        } catch (IOException e) {
            throw new UncheckedIOException("a tree cannot be written as YAML", e);
        }
        return text.toString();
    }

    private static void write(JsonNode node, boolean sorted, YAMLGenerator yaml) throws IOException {
        if (node.isObject()) {
            yaml.writeStartObject();
            for (Map.Entry<String, JsonNode> field : sorted
                    ? node.propertyStream().sorted(Map.Entry.comparingByKey()).toList()
                    : node.properties()) {
                yaml.writeFieldName(field.getKey());
                write(field.getValue(), sorted, yaml);
            }
            yaml.writeEndObject();
        } else if (node.isArray()) {
            yaml.writeStartArray();
            for (JsonNode item : node) {
                write(item, sorted, yaml);
            }
            yaml.writeEndArray();
        } else if (node.isTextual()) {
            yaml.configure(Feature.MINIMIZE_QUOTES, needsNoQuotes(node.asText())).writeString(node.asText());
        } else {
            YAML.writeTree(yaml, node);
        }
    }

    /** Parsers disagree about other line breaks and about tabs, so only printable ASCII is left to the emitter's choice. */
    private static boolean needsNoQuotes(String text) {
        return text.chars().allMatch(unit -> unit == '\n' || (unit >= ' ' && unit <= '~'))
                && !NO_TEXT.matcher(text).matches() && !text.endsWith("\n\n") && !text.startsWith("\n");
    }
}
