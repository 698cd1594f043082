package dev.highlander.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The CycloneDX bill of materials of an installation: Maven's, checked against the jars that are shipped, with the Java runtime added. */
final class Sbom {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OWN_GROUP = "dev.highlander";

    private final ObjectNode bom;

    private Sbom(ObjectNode bom) {
        this.bom = bom;
    }

    /**
     * Completes what cyclonedx-maven-plugin wrote.
     *
     * @throws IOException if it does not list exactly these jars, or a third-party jar is not the one that Maven downloaded
     */
    static Sbom of(Path mavenBom, Path jars, Platform.Jdk jdk) throws IOException {
        ObjectNode bom = (ObjectNode) JSON.readTree(mavenBom.toFile());
        List<JsonNode> components = new ArrayList<>(List.of(bom.path("metadata").path("component")));
        bom.path("components").forEach(components::add);
        Set<Path> unlisted = new HashSet<>(Folders.files(jars));
        for (JsonNode component : components) {
            Path jar = jars.resolve(fileName(component));
            if (!unlisted.remove(jar)) {
                throw new IOException(mavenBom + " lists " + jar.getFileName() + ", which is not in " + jars);
            }
            String sha256 = Checksums.sha256(jar);
            if (isOwn(component)) {
                setHash((ObjectNode) component, sha256);
            } else if (!component.path("hashes").findValuesAsText("content").contains(sha256)) {
                throw new IOException(jar + " differs from the jar in Maven's repository; run mvn clean and try again");
            }
        }
        if (!unlisted.isEmpty()) {
            throw new IOException(mavenBom + " does not list " + unlisted + "; run mvn clean and try again");
        }
        addRuntime(bom, jdk);
        return new Sbom(bom);
    }

    /** Lists a third-party jar as it is after a change, with the jar that Maven downloaded as its ancestor. */
    void recordChange(Path jar, String change) throws IOException {
        for (JsonNode component : bom.path("components")) {
            if (component instanceof ObjectNode changed && fileName(changed).equals(jar.getFileName().toString())) {
                ObjectNode original = changed.deepCopy().without("bom-ref");
                changed.putObject("pedigree").put("notes", change).putArray("ancestors").add(original);
                setHash(changed, Checksums.sha256(jar));
            }
        }
    }

    private static void setHash(ObjectNode component, String sha256) {
        component.putArray("hashes").addObject().put("alg", "SHA-256").put("content", sha256);
    }

    private static void addRuntime(ObjectNode bom, Platform.Jdk jdk) {
        String reference = "java-runtime";
        bom.withArray("components").addObject().put("type", "platform").put("bom-ref", reference)
                .put("publisher", jdk.vendor()).put("name", "openjdk")
                .put("version", jdk.version())
                .put("purl", "pkg:generic/openjdk@" + jdk.version().replace("+", "%2B"))
                .putArray("licenses").addObject().put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
        JsonNode root = bom.path("metadata").path("component").path("bom-ref");
        for (JsonNode node : bom.path("dependencies")) {
            if (node.path("ref").equals(root)) {
                ((ObjectNode) node).withArray("dependsOn").add(reference);
            }
        }
    }

    private static String fileName(JsonNode component) {
        Matcher classifier = Pattern.compile("[?&]classifier=([^&]+)").matcher(component.path("purl").asText());
        return component.path("name").asText() + "-" + component.path("version").asText()
                + (classifier.find() ? "-" + classifier.group(1) : "") + ".jar";
    }

    private static boolean isOwn(JsonNode component) {
        return component.path("group").asText().equals(OWN_GROUP);
    }

    Path write(Path file) throws IOException {
        return Files.writeString(file, bom.toPrettyString() + "\n");
    }

    /** One line for each third-party component, with its licences. */
    List<String> thirdParties() {
        List<String> lines = new ArrayList<>();
        for (JsonNode component : bom.path("components")) {
            if (!isOwn(component)) {
                JsonNode licences = component.path("licenses");
                lines.add((component.has("group") ? component.path("group").asText() + ":" : "")
                        + component.path("name").asText() + " " + component.path("version").asText() + ": "
                        + Stream.of("id", "name", "expression", "url")
                                .flatMap(field -> licences.findValuesAsText(field).stream())
                                .collect(Collectors.joining(", ")));
            }
        }
        return lines.stream().sorted().toList();
    }
}
