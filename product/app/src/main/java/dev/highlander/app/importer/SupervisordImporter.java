package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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

    private final boolean failover;
    private final String server;
    private final ImportedJobs jobs;
    /** By the name of a program, the groups that list it. */
    private final Map<String, List<String>> groups = new HashMap<>();

    /** {@code server} may be empty. */
    SupervisordImporter(boolean failover, String server, ImportedJobs jobs) {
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
            }
        }
    }

    private void readGroup(IniFile.Section group, IniFile ini) {
        jobs.warn(group.at(),
                "[" + group.name() + "] is dropped: its programs keep their own names, and an order can name several");
        dropKeys(group, Set.of("programs"));
        IniFile.Setting programs = group.settings().get("programs");
        for (String listed : programs == null ? new String[0] : programs.value().split(",", -1)) {
            String program = listed.strip();
            groups.computeIfAbsent("program:" + program, _ -> new ArrayList<>())
                    .add(group.name().substring("group:".length()).strip());
            if (ini.section("program:" + program) == null && ini.section("fcgi-program:" + program) == null) {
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
                            + " or a process with `suspend: true`");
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
        dropKeys(section, SupervisordProgram.KEYS);
    }

    private void add(SupervisordProgram program, String name, SupervisordProcess process, int copies)
            throws NotImportable {
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        if (copies > 1) {
            spec.put("copies", copies);
        }
        process.addTo(spec);
        boolean startsAtBoot = program.addSettingsTo(spec);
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
            if (!kept.contains(key)) {
                boolean ofProgram = section.name().startsWith("program:") || section.name().startsWith("group:");
                jobs.warn(setting.at(), "`" + key + "` of [" + section.name() + "] is dropped"
                        + (ofProgram ? ": " + whyDropped(key) : ""));
            }
        });
    }

    private static String whyDropped(String key) {
        if (key.startsWith("stdout_") || key.startsWith("stderr_") || key.equals("redirect_stderr")) {
            return "both output streams go to `highlander logs`";
        }
        return switch (key) {
            case "priority" ->
                "programs start and stop in no order; leave databases and brokers to systemd, which stops them last";
            case "startsecs" -> "a program counts as started when it runs; a `readinessProbe` can delay that";
            case "startretries" -> "a program that fails is started again without a limit, after growing pauses";
            case "exitcodes" -> "only 0 is a success; a `script` can turn another code into 0";
            case "stopasgroup" ->
                "the stop signal passes through shells, and reaches a program's children after its exit";
            case "killasgroup" -> "all of a program's processes are always killed after the grace period";
            case "process_name" -> "a workload is named after its section";
            default -> "it has no equivalent";
        };
    }
}
