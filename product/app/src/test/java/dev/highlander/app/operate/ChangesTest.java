package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.app.cli.OutputOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void aWatchPrintsWhatWasAddedChangedAndDeletedAndNothingElse() throws IOException {
        assertThat(watch(OutputOptions.Form.table).lines()).containsExactly("NAME   STATE", "a      up", "b      up",
                "b      gone", "a      down");
    }

    @Test
    void aMachineReadableWatchPrintsAStreamOfDocuments() throws IOException {
        assertThat(JSON.readerFor(JsonNode.class).<JsonNode>readValues(watch(OutputOptions.Form.json)).readAll())
                .extracting(item -> item.path("name").asText() + " " + item.path("deleted").asBoolean())
                .containsExactly("a false", "b false", "b true", "a false");
    }

    private static String watch(OutputOptions.Form form) throws IOException {
        OutputOptions output = new OutputOptions();
        output.form = form;
        StringWriter out = new StringWriter();
        Changes changes = new Changes(output, new PrintWriter(out), List.of("NAME", "STATE"),
                item -> List.of(name(item), item.has(Changes.DELETED) ? "gone" : item.path("state").asText()),
                ChangesTest::name);
        String both = "[{'name':'a','state':'up'},{'name':'b','state':'up'}]";
        for (String listing : List.of(both, both, "[{'name':'a','state':'down'}]")) {
            changes.update(JSON.readTree(listing.replace('\'', '"')), ChangesTest::name);
        }
        return out.toString();
    }

    private static String name(JsonNode item) {
        return item.path("name").asText();
    }
}
