package dev.highlander.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The dashboard's pages and their files, read once from this build. */
final class Page {
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    /** Each page is its own main part and script in the same frame. */
    private static final Map<String, List<String>> PAGES = Map.of("/", List.of("workloads.html", "/console.js"),
            "/shards", List.of("shards.html", "/shards.js"));
    private static final Map<String, String> TYPES = Map.of("console.css", "text/css; charset=utf-8", "icon.svg",
            "image/svg+xml", "console.js", SCRIPT, "link.js", SCRIPT, "morph.js", SCRIPT, "ring.js", SCRIPT,
            "shards.js", SCRIPT, "view.js", SCRIPT);

    private final Map<String, Answer> files = new HashMap<>();

    Page() {
        TYPES.forEach((name, type) -> files.put("/" + name, new Answer(200, type, read(name), true)));
        String frame = text("frame.html");
        PAGES.forEach((path, parts) -> files.put(path, new Answer(200, "text/html; charset=utf-8",
                frame.replace("<!--main-->\n", text(parts.getFirst())).replace("<!--script-->", parts.getLast())
                        .replace("<a href=\"" + path + "\">", "<a href=\"" + path + "\" aria-current=\"page\">")
                        .getBytes(StandardCharsets.UTF_8),
                true)));
        // The Go controller's address of the dashboard.
        Answer dashboard = Objects.requireNonNull(files.get("/"));
        files.put("/dashboard", dashboard);
        files.put("/dashboard/", dashboard);
    }

    Optional<Answer> file(String path) {
        return Optional.ofNullable(files.get(path));
    }

    private static String text(String name) {
        return new String(read(name), StandardCharsets.UTF_8);
    }

    private static byte[] read(String name) {
        try (InputStream file = Page.class.getResourceAsStream("page/" + name)) {
            if (file == null) {
                throw new IllegalStateException("the dashboard's " + name + " is missing from this build; rebuild it");
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the dashboard's " + name + " from this build", e);
        }
    }
}
