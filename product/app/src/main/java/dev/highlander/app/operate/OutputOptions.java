package dev.highlander.app.operate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** For whom an answer is printed. */
public final class OutputOptions {
    private static final JsonMapper JSON = new JsonMapper();

    /** The forms of an answer. */
    public enum Form {
        /** A table for people. */
        table,
        /** The same with more columns. */
        wide,
        /** For programs. */
        json,
        /** For programs and people. */
        yaml,
        /** Names alone, one a line. */
        name
    }

    @Option(names = {"-o",
        "--output"}, paramLabel = "FORM", defaultValue = "table", description = "table, wide, json, yaml or name. Default: table.")
    Form form = Form.table;

    /** The form that is wanted. */
    public Form form() {
        return form;
    }

    /** Prints an answer if it is for programs; else false, and nothing is printed. */
    public boolean printed(JsonNode document, PrintWriter out) {
        switch (form) {
            case json -> out.println(json(document));
            case yaml -> out.print(yaml(document));
            case table, wide, name -> {
                return false;
            }
        }
        return true;
    }

    static String yaml(JsonNode document) {
        return new KubernetesSerialization().asYaml(JSON.convertValue(document, Object.class));
    }

    private static String json(JsonNode document) {
        try {
            return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(document);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the response", e);
        }
    }
}
