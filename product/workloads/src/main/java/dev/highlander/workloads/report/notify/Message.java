package dev.highlander.workloads.report.notify;

import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of one request: a notice, or a summary of several. Pure.
 *
 * @param server the sender's name; empty outside {@code up}
 * @param consoleUrl without a slash at its end; empty if a reader could not reach the console, and then the links are empty too
 */
record Message(String cluster, String tenant, String server, String consoleUrl, List<Notice> notices) {
    /** Of a longer summary, only the first notices have their cause. */
    private static final int DETAILED = 5;
    private static final int NAMES_IN_TITLE = 3;
    private static final int ROOM_FOR_COUNT = 20;

    String id() {
        return Notice
                .digest(notices.stream().map(Notice::id).collect(Collectors.joining(",", cluster + "/" + tenant, "")));
    }

    boolean hasProblem() {
        return notices.stream().anyMatch(notice -> notice.type().isProblem());
    }

    /** ASCII, as it consists of Kubernetes' names and label values. */
    String title() {
        String source = Stream.of("Highlander", cluster, tenant).filter(name -> !name.equals("default"))
                .collect(Collectors.joining(" ", "[", "] "));
        if (notices.size() == 1) {
            return source + notices.getFirst().title() + where();
        }
        String counts = notices.stream()
                .collect(Collectors.groupingBy(Notice::type, TreeMap::new, Collectors.counting()))
                .entrySet().stream().map(count -> count.getValue() + " " + count.getKey().label)
                .collect(Collectors.joining(", "));
        String names = firstNames(notices.stream().map(Notice::name));
        return source + counts + (names.isEmpty() ? "" : ": " + names) + where();
    }

    /** The servers of the programs if all are known, and otherwise the sender. */
    private String where() {
        if (server.isEmpty()) {
            return "";
        }
        if (notices.stream().anyMatch(notice -> notice.server().isEmpty())) {
            return " (from " + server + ")";
        }
        return " on " + firstNames(notices.stream().map(Notice::server));
    }

    private static String firstNames(Stream<String> names) {
        List<String> all = names.filter(name -> !name.isEmpty()).distinct().toList();
        if (all.size() <= NAMES_IN_TITLE) {
            return String.join(", ", all);
        }
        return String.join(", ", all.subList(0, NAMES_IN_TITLE)) + " and " + (all.size() - NAMES_IN_TITLE) + " more";
    }

    String link() {
        return notices.stream().map(Notice::workload).distinct().count() == 1
                ? link(notices.getFirst())
                : url("/");
    }

    String link(Notice notice) {
        return url(notice.workload().isEmpty() ? "/" : "/workloads/" + notice.workload());
    }

    private String url(String path) {
        return consoleUrl.isEmpty() ? "" : consoleUrl + path;
    }

    /** The title and as many notices as fit into {@code limit} bytes after escaping. */
    String text(int limit, UnaryOperator<String> escape) {
        StringBuilder text = new StringBuilder(title());
        int room = limit - text.length() - ROOM_FOR_COUNT;
        int share = room / Math.min(notices.size(), DETAILED + 1);
        for (int i = 0; i < notices.size(); i++) {
            String part = "\n" + (i < DETAILED ? details(notices.get(i), share - 1, escape) : notices.get(i).title());
            room -= PlainText.size(part);
            if (room < 0) {
                return text + "\nand " + (notices.size() - i) + " more";
            }
            text.append(part);
        }
        return text.toString();
    }

    /** The same with the footer, for readers that turn a URL in plain text into a link. */
    String plainText(int limit) {
        return text(limit - footer().length(), text -> text.replace("://", "[:]//")) + footer();
    }

    String footer() {
        return "\n" + (link() + " id " + id()).strip();
    }

    private String details(Notice notice, int limit, UnaryOperator<String> escape) {
        String line = PlainText.head(Instant.ofEpochSecond(notice.time()) + " "
                + (notices.size() == 1 ? "" : notice.title() + ": ") + escape.apply(notice.cause()), limit);
        String heading = line + "\nOutput:\n";
        int room = limit - PlainText.size(heading);
        return notice.output().isEmpty() || room < ROOM_FOR_COUNT
                ? line
                : heading + PlainText.headAndTail(escape.apply(notice.output()), room);
    }
}
