package dev.highlander.console;

import dev.highlander.console.internal.BufferedResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The console's HTML pages and static files, loaded once from the class path. */
final class Page {
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final List<String> SCRIPTS = List.of("actions.js", "all-runs.js", "archive.js", "console.js",
            "controllers.js",
            "copies.js", "cron.js",
            "health.js", "leader.js",
            "link.js", "logs.js", "morph.js", "nodes.js", "ring.js", "runs.js", "servers.js", "shards.js", "table.js",
            "timeline.js",
            "view.js",
            "workload.js");
    /** {@code /workloads/KIND/NAMESPACE/NAME}. The page is the same for all, so it reveals no name before sign-in. */
    private static final Pattern WORKLOAD = Pattern.compile("/workloads/[^/]+/[^/]+/[^/]+");

    private static final Pattern ARCHIVE = Pattern.compile(WORKLOAD.pattern() + "/logs");

    private final Map<String, BufferedResponse> files = new HashMap<>();
    private final BufferedResponse workload = page("workload.html", "workload.js", "/");
    private final BufferedResponse archive = page("archive.html", "archive.js", "/");

    Page() {
        SCRIPTS.forEach(name -> add(name, SCRIPT));
        add("console.css", "text/css; charset=utf-8");
        add("icon.svg", "image/svg+xml");
        BufferedResponse overview = page("workloads.html", "console.js", "/");
        files.put("/", overview);
        // The Go controller's address of the dashboard.
        files.put("/dashboard", overview);
        files.put("/dashboard/", overview);
        files.put("/runs", page("all-runs.html", "all-runs.js", "/runs"));
        files.put("/servers", page("servers.html", "servers.js", "/servers"));
        files.put("/nodes", page("nodes.html", "nodes.js", "/nodes"));
        files.put("/controllers", page("controllers.html", "controllers.js", "/controllers"));
        files.put("/shards", page("shards.html", "shards.js", "/shards"));
    }

    Optional<BufferedResponse> file(String path) {
        if (ARCHIVE.matcher(path).matches()) {
            return Optional.of(archive);
        }
        return WORKLOAD.matcher(path).matches() ? Optional.of(workload) : Optional.ofNullable(files.get(path));
    }

    private void add(String name, String type) {
        files.put("/" + name, new BufferedResponse(200, type, read(name), true));
    }

    /** A main part and its script in the common frame, with the navigation's link to {@code section} marked. */
    private static BufferedResponse page(String main, String script, String section) {
        String link = " href=\"" + section + "\"";
        String html = text("frame.html").replace(link + ">", link + " aria-current=\"page\">")
                .replace("<!--script-->", "/" + script).replace("<!--main-->\n", text(main));
        return new BufferedResponse(200, "text/html; charset=utf-8", html.getBytes(StandardCharsets.UTF_8), true);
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
