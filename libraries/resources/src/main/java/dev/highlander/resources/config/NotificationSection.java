package dev.highlander.resources.config;

import dev.highlander.resources.Workload;
import dev.highlander.resources.config.NotificationConfig.Encryption;
import dev.highlander.resources.config.NotificationConfig.Mail;
import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Parses and validates the {@code notifications} section of a config file. */
final class NotificationSection {
    static final String KEY = "notifications";
    private static final Pattern WORKLOAD = Pattern.compile("([-a-z0-9]+/)?[-.a-z0-9]+|[-a-z0-9]+/\\*");
    private static final Pattern HOST = Pattern
            .compile("[-\\w.]{1,253}|[\\p{XDigit}]*:[\\p{XDigit}]*:[\\p{XDigit}:.]+");
    private static final Pattern ADDRESS = Pattern
            .compile("(?!\\.|.*\\.[.@])[-\\w.!#$%&'*+/=?^{|}~]{1,64}@\\p{Alnum}([-.\\p{Alnum}]{0,251}\\p{Alnum})?");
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
        // A URL or a password in the wrong field is still a secret.
        for (Problem problem : found.list()) {
            boolean secret = problem.value().orElse("").contains("://") || problem.path().endsWith(".passwordFile");
            problems.add(secret ? problem.concealed() : problem);
        }
        return config;
    }

    /** Warns of listed workloads that the file lacks. Only {@code doctor} can tell whether they exist in the cluster. */
    static void checkNames(HighlanderConfig config, Location at, Problems problems) {
        Set<String> known = new TreeSet<>();
        for (Workload workload : config.workloads()) {
            known.add(workload.key().name());
            known.add(workload.key().namespace() + "/" + workload.key().name());
            String entry = Copies.entryOf(workload).orElse(workload.key().name());
            known.add(entry);
            known.add(workload.key().namespace() + "/" + entry);
        }
        List<Receiver> receivers = config.notifications().receivers();
        for (int i = 0; i < receivers.size(); i++) {
            for (String entry : receivers.get(i).workloads().orElse(List.of())) {
                if (!known.isEmpty() && !entry.endsWith("*") && !known.contains(entry)) {
                    problems.add(Problem.warning(at, KEY + ".receivers[" + i + "].workloads",
                            "this file has no workload `" + entry
                                    + "`; correct the name, unless it is a custom resource or a guarded object"));
                }
            }
        }
    }

    private static void check(Receiver receiver, Location at, String path, Problems problems) {
        if (receiver.format() == MessageFormat.mail) {
            if (receiver.mail().isEmpty() || receiver.urlFile().isPresent() || receiver.urlEnv().isPresent()) {
                problems.add(Problem.missing(at, path,
                        "expected `mail` with `host`, `from` and `to`, and neither `urlFile` nor `urlEnv`"));
            }
            receiver.mail().ifPresent(mail -> checkMail(mail, at, path + ".mail", problems));
        } else if (receiver.mail().isPresent()) {
            problems.add(Problem.error(at, path + ".format", receiver.format().name(),
                    "expected `mail`, since it has the key `mail`"));
        } else if (receiver.urlFile().isPresent() == receiver.urlEnv().isPresent()) {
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
        List<String> listed = receiver.workloads().orElse(List.of());
        if (receiver.isPing() && (listed.size() > 1 || listed.stream().anyMatch(entry -> entry.endsWith("*")))) {
            problems.add(Problem.warning(at, path + ".workloads",
                    "the pings of one job hide that another has stopped; give each job its own receiver"));
        }
        listed.stream().filter(WORKLOAD.asMatchPredicate().negate())
                .forEach(entry -> problems.add(
                        Problem.error(at, path + ".workloads", entry, "expected NAME, NAMESPACE/NAME or NAMESPACE/*")));
    }

    private static void checkMail(Mail mail, Location at, String path, Problems problems) {
        if (!HOST.matcher(mail.host()).matches()) {
            problems.add(Problem.error(at, path + ".host", mail.host(),
                    "expected a name such as `smtp.example.com`; the port goes into `port`"));
        }
        if (mail.username().isPresent() != mail.passwordFile().isPresent()) {
            problems.add(Problem.missing(at, path, "expected both `username` and `passwordFile`, or neither"));
        }
        if (mail.encryption() == Encryption.none && (mail.username().isPresent() || mail.caFile().isPresent())) {
            problems.add(Problem.error(at, path + ".encryption", "none",
                    "expected `starttls` or `tls` with a login or a `caFile`"));
        }
        if (mail.to().isEmpty()) {
            problems.add(Problem.missing(at, path + ".to", "expected at least one address"));
        }
        checkAddress(mail.from(), at, path + ".from", problems);
        mail.to().forEach(address -> checkAddress(address, at, path + ".to", problems));
    }

    private static void checkAddress(String address, Location at, String path, Problems problems) {
        if (!ADDRESS.matcher(address).matches()) {
            problems.add(Problem.error(at, path, address,
                    "expected one ASCII address without a name, such as `ops@example.com`"));
        }
    }
}
