package dev.highlander.app.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** The option that selects the output format. */
public final class OutputOptions {
    private static final JsonMapper JSON = new JsonMapper();

    /** The output formats. */
    public enum Form {
        /** A table for people. */
        table,
        /** The same with more columns. */
        wide,
        /** JSON. */
        json,
        /** YAML. */
        yaml,
        /** Only names, one per line. */
        name
    }

    @Option(names = {"-o",
        "--output"}, paramLabel = "FORM", defaultValue = "table", description = "table, wide, json, yaml or name. Default: table.")
    public Form form = Form.table;

    /** The selected format. */
    public Form form() {
        return form;
    }

    /** Prints the document if the format is JSON or YAML, and returns whether it did. */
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

    public static String yaml(JsonNode document) {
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
