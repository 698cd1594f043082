package dev.highlander.app.importer;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.guard.pod.ImageConfig;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a crontab(5) from the top, because a variable applies to the lines below it. */
final class CrontabImporter {
    private static final Pattern VARIABLE = Pattern.compile("([\"']?)([^\\s=\"']+)\\1\\s*=\\s*(.*)", Pattern.DOTALL);
    static final Pattern SUBSTITUTION = Pattern.compile("\\$\\(([^()]*)\\)");
    /** Cronie's option before a command, which mails the output only after a failure. */
    private static final Pattern MAIL_ON_FAILURE = Pattern.compile("^-n\\s+");
    /** The JVM's name for a user ID without an account. */
    static final String NO_ACCOUNT = "?";
    private static final int MAX_LINE_LENGTH = 8192;
    /** Cron does not catch up after an outage. This still lets a run start after a change of leaders. */
    private static final int STARTING_DEADLINE_SECONDS = 300;

    /** Whose jobs a crontab holds. */
    sealed interface Owner {
        /** Each line names its user. */
        record PerLine() implements Owner {}

        /** One user, as whom the jobs run. */
        record Named(String user) implements Owner {}

        /** Whoever imports it. Containers name no user id, and run as the user of the node or the image. */
        record Caller(String user, String home) implements Owner {}
    }

    /**
     * The options of an import.
     *
     * @param image empty for host programs
     * @param timeZone empty for that of this machine
     * @param server empty for none
     */
    record Settings(Owner owner, Map<String, Account> accounts, String image, String timeZone, boolean failover,
            String server) {
        boolean host() {
            return image.isEmpty();
        }
    }

    private final Settings settings;
    private final ImportedJobs jobs;
    private final Map<String, String> variables = new LinkedHashMap<>();
    private final Set<String> names = new HashSet<>();
    /** For host programs, by line number. */
    private Map<Integer, String> hostNames = Map.of();
    private String timeZone;

    CrontabImporter(Settings settings, ImportedJobs jobs) {
        this.settings = settings;
        this.jobs = jobs;
        this.timeZone = settings.timeZone();
        if (!settings.host()) {
            variables.put("SHELL", "/bin/sh");
            variables.put("PATH", "/usr/bin:/bin");
        }
    }

    void read(String source, String text) {
        List<String> lines = text.lines().map(String::strip).toList();
        if (settings.host()) {
            hostNames = JobNames.of(commands(lines));
        }
        int number = 0;
        for (String line : lines) {
            Location at = new Location(source, ++number, 1);
            try {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    line(at, line);
                } else if (line.startsWith("#") && settings.host()) {
                    jobs.comment(line);
                }
            } catch (NotImportable e) {
                jobs.leaveOut(at, e);
            }
        }
    }

    /** The commands of the lines that look like jobs, by line number. */
    private Map<Integer, CrontabCommand> commands(List<String> lines) {
        Map<Integer, CrontabCommand> commands = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.length() <= MAX_LINE_LENGTH && line.matches("-?[@*0-9].*")) {
                commands.put(i + 1, CrontabCommand.parse(List.of(line.split("\\s+", columns(line))).getLast()));
            }
        }
        return commands;
    }

    private int columns(String line) {
        return timeFields(line) + (settings.owner() instanceof Owner.PerLine ? 2 : 1);
    }

    private static int timeFields(String line) {
        return line.startsWith("@") ? 1 : 5;
    }

    private void line(Location at, String line) throws NotImportable {
        if (line.length() > MAX_LINE_LENGTH) {
            throw new NotImportable("the line has more than " + MAX_LINE_LENGTH + " characters; move it into a script");
        }
        if (line.contains("\uFFFD") || line.contains("\0")) {
            throw new NotImportable("the line is not UTF-8 text; convert the file, as with `iconv -f latin1 -t utf-8`");
        }
        Matcher variable = VARIABLE.matcher(line);
        if (variable.matches()) {
            variable(at, variable.group(2), variable.group(3).replaceFirst("^([\"'])(.*)\\1$", "$2"));
        } else {
            // In cronie, a leading minus only keeps the job out of the syslog.
            job(at, line.replaceFirst("^-", ""));
        }
    }

    private void variable(Location at, String name, String value) throws NotImportable {
        if (!Format.VARIABLE.accepts(name)) {
            throw new NotImportable("the variable `" + name + "`: " + Format.VARIABLE.expected());
        }
        variables.put(name, value);
        if (name.equals("CRON_TZ")) {
            timeZone = value.isEmpty() ? settings.timeZone() : value;
            jobs.warn(at,
                    "CRON_TZ becomes `timeZone`; if your cron ignores it, as Debian's does, the jobs below will run at other times");
        } else if (name.equals("MAILTO") && !value.isEmpty()) {
            jobs.warn(at, settings.host()
                    ? "MAILTO chooses no recipient; put `" + value + "` into the receiver that is shown below"
                    : "MAILTO has no effect, as no mail is sent; set up `notifications` instead");
        } else if (name.equals("RANDOM_DELAY")) {
            jobs.warn(at, "RANDOM_DELAY has no effect; give the jobs below a `jitter`");
        }
    }

    private void job(Location at, String line) throws NotImportable {
        int timeFields = timeFields(line);
        boolean userColumn = settings.owner() instanceof Owner.PerLine;
        int columns = columns(line);
        List<String> fields = List.of(line.split("\\s+", columns));
        if (fields.size() < columns || fields.get(timeFields).matches("[*?].*|[-0-9,]+(\\s.*)?")) {
            throw new NotImportable("expected NAME=value, or five time fields or a macro, "
                    + (userColumn ? "a user, " : "") + "and a command, separated by spaces or tabs");
        }
        Matcher mailOnFailure = MAIL_ON_FAILURE.matcher(fields.getLast());
        boolean mailsOutput = !"".equals(variables.get("MAILTO"));
        if (mailOnFailure.find()) {
            mailsOutput = false;
            jobs.warn(at, "`-n` is taken for cronie's option, and left out: only failed runs are notified");
        }
        CrontabCommand command = command(at, mailOnFailure.replaceFirst(""));
        String user = switch (settings.owner()) {
            case Owner.PerLine() -> fields.get(timeFields);
            case Owner.Named named -> named.user();
            case Owner.Caller caller -> {
                rejectUserColumn(at, command);
                yield caller.user();
            }
        };
        if (settings.host() && fields.getFirst().equalsIgnoreCase("@reboot")) {
            add(at, WorkloadKind.PROCESS, command, bootSpec(at, user, command));
            return;
        }
        CrontabSchedule schedule = CrontabSchedule.of(fields.subList(0, timeFields));
        add(at, WorkloadKind.CRON_JOB, command, settings.host()
                ? hostSpec(at, user, schedule, command, mailsOutput)
                : containerSpec(user, schedule, command));
        if (schedule.weekdays().isPresent()) {
            jobs.warn(at,
                    "both day fields must match, which no schedule can say; the script checks the weekday with GNU date, and its runs on other days succeed without the command");
        }
    }

    private void add(Location at, WorkloadKind kind, CrontabCommand command, ObjectNode spec) throws NotImportable {
        String name = unique(hostNames.getOrDefault(at.line(), command.name()));
        jobs.add(at, kind, spec.objectNode().put("name", name), spec);
        if (Redirections.hideErrors(command.text())) {
            jobs.note(Redirections.WARNING, name);
        }
        if (settings.failover() && kind == WorkloadKind.CRON_JOB) {
            jobs.note(
                    "warning: with `concurrencyPolicy: Allow`, as under cron, a run holds no lease, so one on a lost server may"
                            + " overlap with the next; remove that line where runs must not overlap",
                    name);
        }
    }

    private CrontabCommand command(Location at, String field) throws NotImportable {
        CrontabCommand command = CrontabCommand.parse(field);
        if (command.text().isBlank() || command.text().endsWith("\\")) {
            throw new NotImportable("the command is empty or ends with a backslash; write all of it on this line");
        }
        if (field.contains("$$(") && !settings.host()) {
            throw new NotImportable("Kubernetes would turn `$$(` into `$(`; move the command into a script");
        }
        if (!command.input().isEmpty()) {
            jobs.warn(at,
                    "as in cron, the command ends at `%`, and the rest is its standard input; write `\\%` for a percent sign");
        }
        if (field.contains("\\\\")) {
            jobs.warn(at, "crons differ on `\\\\` in a command; it is imported as one backslash");
        }
        return command;
    }

    /** Users such as {@code backup} and {@code mail} could also be programs, so the file alone cannot settle it. */
    private void rejectUserColumn(Location at, CrontabCommand command) {
        String[] words = command.text().split("\\s+", 2);
        if (words.length == 2 && settings.accounts().containsKey(words[0])) {
            throw new UserError(at + ": `" + words[0]
                    + "` may be a user or a program; pass --system if the file has a user column, or else --user NAME");
        }
    }

    private ObjectNode hostSpec(Location at, String user, CrontabSchedule schedule, CrontabCommand command,
            boolean mailsOutput) throws NotImportable {
        ObjectNode spec = JsonNodeFactory.instance.objectNode().put("schedule", schedule.text());
        if (!timeZone.isEmpty()) {
            spec.put("timeZone", timeZone);
        }
        if (settings.failover()) {
            spec.put("failover", true);
        }
        spec.setAll(hostProgram(at, user, command, schedule.weekdayCheck(effectiveTimeZone())));
        if (mailsOutput) {
            spec.put("notifyOnOutput", true);
        }
        return scheduledAsByCron(spec);
    }

    private ObjectNode bootSpec(Location at, String user, CrontabCommand command) throws NotImportable {
        jobs.warn(at, "@reboot becomes a process, which also starts at once when you add it. It leaves no daemon:"
                + " what it has started is killed when it exits, so keep its program in the foreground");
        if (settings.failover()) {
            jobs.warn(at, "@reboot gets no `failover`, because it follows the boots of one machine, its `server`");
        }
        return hostProgram(at, user, command, Optional.empty()).put("startAtBoot", true).put("maxRestarts", 0);
    }

    /** It names its user, or the jobs of an ordinary user would run as root under the unit. */
    private ObjectNode hostProgram(Location at, String user, CrontabCommand command, Optional<String> weekdayCheck)
            throws NotImportable {
        Map<String, String> environment = new LinkedHashMap<>(variables);
        Account account = settings.accounts().get(user);
        if (user.equals(NO_ACCOUNT)) {
            jobs.warn(at, "your user ID has no account, so the job runs as the user of `up`; --user names one");
        } else if (account == null) {
            jobs.warn(at, "the user `" + user
                    + "` is not in the passwd file; check that `getent passwd` knows it on the server");
        } else if (settings.owner() instanceof Owner.Caller caller && !caller.home().equals(account.home())) {
            environment.putIfAbsent("HOME", caller.home());
        }
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        if (!settings.server().isEmpty()) {
            spec.put("server", settings.server());
        }
        if (!user.equals(NO_ACCOUNT)) {
            spec.put("user", user);
        }
        HostJob job = new HostJob(command, environment);
        job.addTo(spec, weekdayCheck);
        job.warnings().forEach(warning -> jobs.warn(at, warning));
        return spec;
    }

    private ObjectNode containerSpec(String user, CrontabSchedule schedule, CrontabCommand command)
            throws NotImportable {
        if (settings.owner() instanceof Owner.Caller caller) {
            return spec(user, caller.home(), schedule, command);
        }
        Account account = settings.accounts().get(user);
        if (account == null) {
            throw new NotImportable("the user `" + user
                    + "` is unknown; pass --accounts with the passwd and group files of the crontab's machine");
        }
        ObjectNode spec = spec(user, account.home(), schedule, command);
        ObjectNode identity = spec.withObject("/template/spec/securityContext").put("runAsUser", account.uid())
                .put("runAsGroup", account.gid());
        account.groups().forEach(group -> identity.withArrayProperty("supplementalGroups").add(group));
        return spec;
    }

    private ObjectNode spec(String user, String home, CrontabSchedule schedule, CrontabCommand command) {
        Map<String, String> environment = new LinkedHashMap<>(variables);
        environment.putIfAbsent("HOME", home);
        environment.putIfAbsent("USER", user);
        environment.put("LOGNAME", user);
        String shell = requireNonNull(environment.get("SHELL"));

        List<String> entries = new ArrayList<>();
        schedule.weekdayCheck(effectiveTimeZone()).ifPresent(entries::add);
        if (!"/nonexistent".equals(environment.get("HOME"))) { // Debian's convention for a user without a home
            entries.add("cd \"$HOME\"");
        }
        entries.addAll(command.script(shell));

        ObjectNode spec = JsonNodeFactory.instance.objectNode().put("schedule", schedule.text())
                .put("timeZone", effectiveTimeZone()).put("image", settings.image());
        ArrayNode commands = spec.putObject("script").put("shell", CrontabCommand.scriptShell(shell))
                .put("strict", false).putArray("commands");
        // The kubelet would replace $(NAME) by a variable's value.
        entries.forEach(entry -> commands.add(SUBSTITUTION.matcher(entry)
                .replaceAll(match -> environment.containsKey(match.group(1)) ? "\\$$0" : "$0")));
        environment.forEach((name, value) -> spec.withObjectProperty("env").put(name,
                ImageConfig.literal(List.of(value)).getFirst()));
        scheduledAsByCron(spec.put("backoffLimit", 0)).withObject("/template/spec").put("automountServiceAccountToken",
                false);
        return spec;
    }

    private static ObjectNode scheduledAsByCron(ObjectNode spec) {
        return spec.put("concurrencyPolicy", "Allow").put("startingDeadlineSeconds", STARTING_DEADLINE_SECONDS);
    }

    private String effectiveTimeZone() {
        return timeZone.isEmpty() ? ZoneId.systemDefault().getId() : timeZone;
    }

    private String unique(String wanted) {
        String name = wanted;
        for (int number = 2; !names.add(name); number++) {
            name = wanted + "-" + number;
        }
        return name;
    }
}
