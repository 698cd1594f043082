package dev.highlander.controlplane.apiserver.tables;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.differential.Server;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The tables are those of the Kubernetes that the scripts install. With {@code tables.write}, the test rewrites them. */
class ApiTablesTest {
    private static final Path TABLES = Path.of("src/main/resources/dev/highlander/controlplane/apiserver");

    private final List<Path> outdated = new ArrayList<>();

    @Test
    void theScriptsInstallTheImplementedVersion() {
        assertThat(Path.of("../../scripts/lib/kubernetes-tools.sh")).content()
                .contains("HIGHLANDER_E2E_KUBERNETES:-" + KubernetesVersion.RELEASE + ".");
    }

    @Test
    @EnabledIfSystemProperty(named = "tables.program", matches = ".+")
    void theTablesAreThoseOfTheRealServer() throws Exception {
        Path credentials = Path.of(System.getProperty("differential.credentials"));
        try (HttpClient client = Server.client(credentials)) {
            ServedTables served = new ServedTables(client, System.getProperty("differential.url"),
                    Files.readString(credentials.resolve("token")).strip());
            assertThat(served.get("/version").path("gitVersion").asText())
                    .as("the installed server's version, which must match KubernetesVersion.MINOR")
                    .startsWith("v" + KubernetesVersion.RELEASE + ".");
            JsonNode definitions = served.definitions();
            StructTables structs = new StructTables(new GoTypes(Path.of(System.getProperty("tables.program"))),
                    definitions);
            update(TABLES.resolve("kinds/schema.json"), Json.object().set("definitions", definitions), 2);
            update(TABLES.resolve("kinds/paths.json"), served.paths(), 2);
            update(TABLES.resolve("kinds/discovery.json"), served.discovery(), 7);
            update(TABLES.resolve("kinds/tables.json"), served.columns(), 2);
            update(TABLES.resolve("schema/shapes.json"), structs.shapes(), 1);
            update(TABLES.resolve("protobuf/messages.json"), structs.messages(), 2);
            update(Path.of("src/test/resources/discovery/discovery-legacy.json"), served.legacyDiscovery(), 3);
        }
        assertThat(outdated).as("outdated tables; run scripts/api-tables").isEmpty();
    }

    private void update(Path file, JsonNode content, int levels) throws IOException {
        String text = format(content, levels, "") + "\n";
        if (Boolean.getBoolean("tables.write")) {
            Files.writeString(file, text);
        } else if (!Files.readString(file).equals(text)) {
            outdated.add(file);
        }
    }

    /** Breaks lines only in the outer levels, so that a diff shows one line for each type, operation or resource. */
    private static String format(JsonNode value, int levels, String indent) {
        if (levels == 0 || value.isEmpty()) {
            return value.toString();
        }
        String inner = indent + " ";
        List<String> lines = new ArrayList<>();
        if (value.isArray()) {
            value.forEach(item -> lines.add(inner + format(item, levels - 1, inner)));
        } else {
            value.forEachEntry(
                    (key, item) -> lines.add(inner + TextNode.valueOf(key) + ": " + format(item, levels - 1, inner)));
        }
        String body = "\n" + String.join(",\n", lines) + "\n" + indent;
        return value.isArray() ? "[" + body + "]" : "{" + body + "}";
    }
}
