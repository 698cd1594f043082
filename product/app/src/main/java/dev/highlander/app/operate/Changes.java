package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Prints what differs between successive listings, for {@code --watch}: a row, a JSON or YAML document, or a name for each item. */
final class Changes {
    /** The field that marks the last state of an item that is gone. */
    static final String DELETED = "deleted";

    private final OutputOptions output;
    private final PrintWriter out;
    private final Table table;
    private final Function<JsonNode, List<String>> row;
    private final Function<JsonNode, String> name;
    private Map<String, JsonNode> previous = Map.of();

    Changes(OutputOptions output, PrintWriter out, List<String> head, Function<JsonNode, List<String>> row,
            Function<JsonNode, String> name) {
        this.output = output;
        this.out = out;
        this.table = new Table(head);
        this.row = row;
        this.name = name;
    }

    /** Prints the items that were added, changed or deleted. */
    void update(Iterable<JsonNode> items, Function<JsonNode, String> key) {
        Map<String, JsonNode> current = index(items, key);
        previous.forEach((id, item) -> {
            if (!current.containsKey(id)) {
                print(item.<ObjectNode>deepCopy().put(DELETED, true));
            }
        });
        printNew(current);
    }

    /** Prints the items of a log that were not in its last listing. */
    void append(Iterable<JsonNode> items) {
        printNew(index(items, JsonNode::toString));
    }

    private void printNew(Map<String, JsonNode> current) {
        current.forEach((id, item) -> {
            if (!item.equals(previous.get(id))) {
                print(item);
            }
        });
        previous = current;
        if (output.form == OutputOptions.Form.table || output.form == OutputOptions.Form.wide) {
            table.print(out);
        }
        out.flush();
    }

    private void print(JsonNode item) {
        if (output.form == OutputOptions.Form.name) {
            out.println(name.apply(item));
        } else if (!output.printed(item, out)) {
            table.row(row.apply(item));
        }
    }

    private static Map<String, JsonNode> index(Iterable<JsonNode> items, Function<JsonNode, String> key) {
        Map<String, JsonNode> indexed = new LinkedHashMap<>();
        items.forEach(item -> indexed.put(key.apply(item), item));
        return indexed;
    }
}
