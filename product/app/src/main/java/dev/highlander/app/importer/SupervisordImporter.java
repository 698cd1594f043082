package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.internal.Copies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts the programs of supervisord to host programs, and reports each key that it drops and each name that it changes. */
final class SupervisordImporter {
    private static final Pattern SECTION = Pattern.compile(
            "(?m)^[\\h]*+\\[((program|group|eventlistener|fcgi-program|rpcinterface):|(supervisord|supervisorctl|include|unix_http_server|inet_http_server)])");
    private static final Set<String> DAEMON_KEYS = Set.of("environment", "user", "directory", "umask");

    /** Each may have cost much, and adds nothing to the result, whose size is limited. */
    private static final int MAX_LEFT_OUT = 200;
    private static final Set<String> HARMLESS_KEYS = Set.of("redirect_stderr", "killasgroup", "process_name");

    private final DefaultUser defaultUser;
    private final boolean failover;
    private final String server;
    private final ImportedJobs jobs;
    /** By the name of a program, the groups that list it. */
    private final Map<String, List<String>> groups = new HashMap<>();

    /** The account of programs for which the files name none, and where it comes from, for people. */
    record DefaultUser(String name, String source) {}

    /** {@code server} may be empty. */
    SupervisordImporter(DefaultUser defaultUser, boolean failover, String server, ImportedJobs jobs) {
        this.defaultUser = defaultUser;
        this.failover = failover;
        this.server = server;
        this.jobs = jobs;
    }

    static boolean recognises(String text) {
        return SECTION.matcher(text).find();
    }

    void read(IniFile ini) {
        IniFile.Section daemon = Objects.requireNonNullElse(ini.section("supervisord"),
                new IniFile.Section("supervisord", Location.of(""), Map.of()));
        ini.checkSize(daemon);
        ini.sections().stream().filter(section -> section.name().startsWith("group:"))
                .forEach(group -> readGroup(group, ini));
        for (IniFile.Section section : ini.sections()) {
            try {
                switch (section.name().replaceFirst("(?s):.*", ":")) {
                    case "program:" -> readProgram(section, daemon);
                    case "eventlistener:" -> throw new NotImportable(
                            "an event listener needs supervisord; see `notifications`, `livenessProbe` and `memoryLimit`");
                    case "fcgi-program:" -> throw new NotImportable(
                            "a FastCGI program needs supervisord's socket; let the program listen itself, or use spawn-fcgi -n");
                    case "group:", "include" -> {
                    }
                    default -> dropKeys(section, section.name().equals("supervisord") ? DAEMON_KEYS : Set.of());
                }
            } catch (NotImportable e) {
                jobs.leaveOut(section.at(), new NotImportable("[" + section.name() + "]: " + e.getMessage()));
                if (jobs.leftOut() > MAX_LEFT_OUT) {
                    throw new UserError(
                            "more than " + MAX_LEFT_OUT + " sections cannot be imported; correct them, such as "
                                    + section.at() + ": " + e.getMessage());
                }
            }
        }
    }

    private void readGroup(IniFile.Section group, IniFile ini) {
        jobs.warn(group.at(),
                "[" + group.name()
                        + "] is dropped; to address its programs as 'NAME/*', import them with --namespace NAME");
        dropKeys(group, Set.of("programs"));
        IniFile.Setting programs = group.settings().get("programs");
        for (String listed : programs == null ? new String[0] : programs.value().split(",", -1)) {
            String program = listed.strip();
            groups.computeIfAbsent("program:" + program, _ -> new ArrayList<>())
                    .add(group.name().substring("group:".length()).strip());
            if (!ini.has("program:" + program) && !ini.has("fcgi-program:" + program)) {
                jobs.warn(group.at(), "[" + group.name() + "] lists `" + program + "`, which these files do not have");
            }
        }
    }

    private void readProgram(IniFile.Section section, IniFile.Section daemon) throws NotImportable {
        List<String> listedBy = groups.getOrDefault(section.name(),
                List.of(section.name().substring("program:".length()).strip()));
        if (listedBy.size() > 1) {
            throw new NotImportable("it runs once for each of the groups " + String.join(", ", listedBy)
                    + "; give each a section of its own");
        }
        SupervisordProgram program = new SupervisordProgram(section, listedBy.getFirst(), daemon);
        if (!program.startsAutomatically()) {
            throw new NotImportable(
                    "it has autostart=false, and a process would start at once; declare a job with `schedule: \"@manual\"`,"
                            + " which `highlander run` starts and `highlander stop` ends");
        }
        String name = program.name().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
        int count = program.count();
        int first = program.firstNumber();
        SupervisordProcess process = program.process(first);
        String names = name;
        if (count == 1) {
            add(program, name, process, 1);
        } else if (jobs.allowsCopies() && process.equals(program.process(first + 1))) {
            add(program, name, process, count);
            names = Copies.name(name, 1) + " to " + Copies.name(name, count);
        } else {
            // The programs depend on their numbers, which `copies` would change.
            for (int number = first; number < first + count; number++) {
                add(program, Copies.name(name, number), program.process(number), 1);
            }
            names = Copies.name(name, first) + " to " + Copies.name(name, first + count - 1);
        }
        if (!names.equals(program.name())) {
            warn(program, "is called " + names);
        }
        if (!program.hasDirectory()) {
            warn(program,
                    "has no `directory`, and so starts in /; if supervisord was started elsewhere, change `workingDir`");
        }
        if (process.hasReferences()) {
            warn(program, "uses supervisord's variables or host name, which a shell now expands at each start;"
                    + " put variables other than PATH, HOME and USER into an `envFile`");
        }
        if (!section.settings().containsKey("user")) {
            DefaultUser user = program.user().isEmpty()
                    ? defaultUser
                    : new DefaultUser(program.user(), "the user of [supervisord]");
            jobs.note("these name no user, and will run as " + user.name() + ", " + user.source(), name);
        }
        if (program.ignoresDaemonUmask()) {
            jobs.note(
                    "warning: the umask of [supervisord] is wider than 022, and is not taken; if these need it, give them a `umask`",
                    name);
        }
        if (Redirections.hideErrors(process.command()) && process.command().matches("(?s)\\S*sh\\s.*")) {
            jobs.note(Redirections.WARNING, name);
        }
        dropKeys(section, SupervisordProgram.KEYS);
    }

    private void add(SupervisordProgram program, String name, SupervisordProcess process, int copies)
            throws NotImportable {
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        if (copies > 1) {
            spec.put("copies", copies);
        }
        process.addTo(spec);
        boolean startsAtBoot = program.addSettingsTo(spec, defaultUser.name());
        if (failover) {
            spec.put("failover", true);
        } else if (startsAtBoot) {
            spec.put("startAtBoot", true);
        }
        if (!server.isEmpty()) {
            spec.put("server", server);
        }
        jobs.add(program.section().at(), WorkloadKind.PROCESS, spec.objectNode().put("name", name), spec);
        if (failover && startsAtBoot) {
            warn(program,
                    "does not start again at a boot once it has ended, because `failover` excludes `startAtBoot`");
        }
    }

    private void warn(SupervisordProgram program, String message) {
        jobs.warn(program.section().at(), "[" + program.section().name() + "] " + message);
    }

    /** No value is shown, because it may be a password. */
    private void dropKeys(IniFile.Section section, Set<String> kept) {
        section.settings().forEach((key, setting) -> {
            if (kept.contains(key)) {
                return;
            }
            boolean ofProgram = section.name().startsWith("program:") || section.name().startsWith("group:");
            if (ofProgram && !isHarmless(key)) {
                jobs.warn(setting.at(), "`" + key + "` of [" + section.name() + "] is dropped: " + whyDropped(key));
            } else {
                jobs.note("output goes to `highlander logs`, and these settings are not needed",
                        ofProgram ? key : "[" + section.name() + "]");
            }
        });
        if (section.name().equals("supervisord") && section.settings().containsKey("minfds")) {
            jobs.warn(section.at(),
                    "`minfds` is dropped; a program that needs it gets the prefix `prlimit, --nofile=N`");
        }
    }

    private static boolean isHarmless(String key) {
        return key.startsWith("stdout_") || key.startsWith("stderr_") || HARMLESS_KEYS.contains(key);
    }

    private static String whyDropped(String key) {
        return switch (key) {
            case "priority" ->
                "programs start and stop in no order; leave databases and brokers to systemd, which stops them last";
            case "startsecs" -> "a program counts as started when it runs; a `readinessProbe` can delay that";
            case "startretries" -> "a program that fails is started again every second, without a limit";
            case "exitcodes" -> "only 0 is a success; a `script` can turn another code into 0";
            default -> "it has no equivalent";
        };
    }
}
