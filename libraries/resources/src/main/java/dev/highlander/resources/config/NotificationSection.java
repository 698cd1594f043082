package dev.highlander.resources.config;

import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import java.util.List;
import java.util.regex.Pattern;

/** Reads and checks the key {@code notifications}. */
final class NotificationSection {
    static final String KEY = "notifications";
    private static final Pattern WORKLOAD = Pattern.compile("([-a-z0-9]+/)?[-.a-z0-9]+|[-a-z0-9]+/\\*");
    private static final int MAX_CONSOLE_URL = 200;

    private NotificationSection() {}

    static NotificationConfig read(Value section, Problems problems) {
        Problems found = new Problems();
        NotificationConfig config = new Binder(Dialect.CONFIG_FILE, found).read(NotificationConfig.class, section, KEY)
                .orElse(NotificationConfig.NONE);
        if (config.consoleUrl().filter(url -> url.length() > MAX_CONSOLE_URL || !url.matches("[-\\w.~:/%\\[\\]]+"))
                .isPresent()) {
            found.add(Problem.missing(section.at(), KEY + ".consoleUrl",
                    "expected at most " + MAX_CONSOLE_URL + " ASCII characters, without credentials or a query"));
        }
        for (int i = 0; i < config.receivers().size(); i++) {
            check(config.receivers().get(i), section.at(), KEY + ".receivers[" + i + "]", found);
        }
        // A URL in the wrong field is still a secret.
        found.list().forEach(
                problem -> problems.add(problem.value().orElse("").contains("://") ? problem.concealed() : problem));
        return config;
    }

    private static void check(Receiver receiver, Location at, String path, Problems problems) {
        if (receiver.urlFile().isPresent() == receiver.urlEnv().isPresent()) {
            problems.add(Problem.missing(at, path, "expected exactly one of `urlFile` and `urlEnv`"));
        }
        if (receiver.name().equals("none")) {
            problems.add(Problem.error(at, path + ".name", "none",
                    "expected another name: in an annotation, this one means no receiver"));
        }
        if (receiver.isPing() && receiver.workloads().isEmpty()) {
            problems.add(Problem.missing(at, path + ".workloads",
                    "required for a ping: name its cron job, or write [] if an annotation chooses it"));
        }
        receiver.workloads().orElse(List.of()).stream().filter(WORKLOAD.asMatchPredicate().negate())
                .forEach(entry -> problems.add(
                        Problem.error(at, path + ".workloads", entry, "expected NAME, NAMESPACE/NAME or NAMESPACE/*")));
    }
}
