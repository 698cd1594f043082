package dev.highlander.app.importer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.internal.StopSignals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@code [program:NAME]} section, with supervisord's defaults.
 *
 * @param group the name of its group, which is its own unless a {@code [group:NAME]} lists it
 * @param daemon the {@code [supervisord]} section, which may be empty
 */
record SupervisordProgram(IniFile.Section section, String group, IniFile.Section daemon) {
    /** The keys that are translated. */
    static final Set<String> KEYS = Set.of("command", "directory", "environment", "user", "umask", "autostart",
            "autorestart",
            "numprocs", "numprocs_start", "stopsignal", "stopwaitsecs", "stopasgroup");

    private static final int USUAL_UMASK = 022;
    private static final Set<String> TRUE = Set.of("true", "yes", "on", "1");
    private static final Set<String> FALSE = Set.of("false", "no", "off", "0");
    private static final Map<String, String> SIGNAL_NUMBERS = Map.of("1", "HUP", "2", "INT", "3", "QUIT", "6", "ABRT",
            "9", "KILL", "10", "USR1", "12", "USR2", "15", "TERM");

    String name() {
        return section.name().substring("program:".length()).strip();
    }

    boolean startsAutomatically() throws NotImportable {
        return flag("autostart", fixed(section, "autostart", "true"));
    }

    int count() throws NotImportable {
        return number("numprocs", 1, 1, Copies.MAX);
    }

    int firstNumber() throws NotImportable {
        return number("numprocs_start", 0, 0, 1_000_000);
    }

    /** Whether the file says in which directory the program starts. */
    boolean hasDirectory() throws NotImportable {
        return section.settings().containsKey("directory") || !ofDaemon("directory").isEmpty();
    }

    /** The process with this {@code process_num}. */
    SupervisordProcess process(int number) throws NotImportable {
        Map<String, Object> values = names();
        values.put("process_num", number);
        values.put("numprocs", count());
        Map<String, String> environment = daemonVariables();
        environment.forEach((name, value) -> values.put("ENV_" + name, value));
        environment.putAll(SupervisordText.variables(expand(section, "environment", "", values)));
        // The command and the directory see the program's own variables, which the shell has exported by then.
        environment.forEach((name, value) -> values.put("ENV_" + name,
                SupervisordText.hasReferences(value) ? SupervisordText.variable(name) : value));

        String directory = hasDirectory() ? expand(section, "directory", ofDaemon("directory"), values) : "/";
        if (directory.startsWith("\"") || directory.startsWith("'")) {
            throw new NotImportable(
                    "`directory` is in quotes, which supervisord takes as part of the name; remove them");
        }
        if (!directory.startsWith("/") && !SupervisordText.hasReferences(directory)) {
            throw new NotImportable("`directory` is `" + directory
                    + "`, which depends on where supervisord was started; write an absolute path");
        }
        return new SupervisordProcess(expand(section, "command", "", values), environment,
                SupervisordText.hasReferences(directory) ? directory : withoutParents(directory), umask());
    }

    /** {@code workingDir} accepts no {@code ..}. */
    private static String withoutParents(String directory) {
        List<String> parts = new ArrayList<>();
        for (String part : directory.split("/", -1)) {
            if (part.equals("..") && !parts.isEmpty()) {
                parts.removeLast();
            } else if (!part.isEmpty() && !part.equals("..")) {
                parts.add(part);
            }
        }
        return "/" + String.join("/", parts);
    }

    /** The user that the files give it; empty if they name none. */
    String user() throws NotImportable {
        return fixed(section.settings().containsKey("user") ? section : daemon, "user", "");
    }

    /** Started with {@code -n}, as by Debian's unit, supervisord ignores its own umask. So only a narrower one is taken. */
    boolean ignoresDaemonUmask() throws NotImportable {
        String umask = section.settings().containsKey("umask") ? "" : checkedUmask(ofDaemon("umask"));
        return !umask.isEmpty() && (Integer.parseInt(umask, 8) & USUAL_UMASK) != USUAL_UMASK;
    }

    /** Adds the user, and the rules for restarts and stops. Returns whether supervisord would start the program again only at a boot. */
    boolean addSettingsTo(ObjectNode spec, String defaultUser) throws NotImportable {
        String user = user().isEmpty() ? defaultUser : user();
        if (user.equals(CrontabImporter.NO_ACCOUNT)) {
            throw new NotImportable("it has no `user`, and your user ID has no account; pass --user NAME");
        }
        if (user.matches("[0-9]{1,9}")) {
            spec.putObject("securityContext").put("runAsUser", Integer.parseInt(user));
        } else {
            spec.put("user", user);
        }
        String restart = fixed(section, "autorestart", "unexpected");
        boolean always = false;
        if (restart.equalsIgnoreCase("unexpected")) {
            spec.put("restartPolicy", "OnFailure");
        } else if (flag("autorestart", restart)) {
            spec.put("restartPolicy", "Always");
            always = true;
        } else {
            spec.put("maxRestarts", 0);
        }
        if (spec.has("restartPolicy")) {
            spec.put("restartDelay", "1s");
        }
        spec.put("stdin", true);
        if (flag("stopasgroup", fixed(section, "stopasgroup", "false"))) {
            spec.put("stopAsGroup", true);
        }
        spec.put("terminationGracePeriod", number("stopwaitsecs", 10, 0, 100_000_000) + "s");
        String signal = stopSignal();
        if (!signal.equals("SIGTERM")) {
            spec.putObject("lifecycle").put("stopSignal", signal);
        }
        return !always;
    }

    private String stopSignal() throws NotImportable {
        String written = fixed(section, "stopsignal", "TERM");
        String name = "SIG"
                + SIGNAL_NUMBERS.getOrDefault(written, written.toUpperCase(Locale.ROOT).replaceFirst("^SIG", ""));
        if (!StopSignals.OF_HOST_PROGRAMS.contains(name)) {
            throw new NotImportable("`stopsignal` is `" + written + "`; " + StopSignals.EXPECTED);
        }
        return name;
    }

    private String umask() throws NotImportable {
        if (section.settings().containsKey("umask")) {
            return checkedUmask(fixed(section, "umask", ""));
        }
        return ignoresDaemonUmask() ? "" : checkedUmask(ofDaemon("umask"));
    }

    /** Empty for the usual one. */
    private static String checkedUmask(String umask) throws NotImportable {
        if (!umask.matches("(0o)?0?[0-7]{0,3}")) {
            throw new NotImportable("`umask` is `" + umask + "`; expected an octal number such as 002");
        }
        return umask.matches("(0o)?0*22") ? "" : umask.replace("o", "");
    }

    /** A setting that supervisord applies to itself when it goes into the background, and that its programs inherit. */
    private String ofDaemon(String key) throws NotImportable {
        return daemon.settings().containsKey(key) && !flag("nodaemon", fixed(daemon, "nodaemon", "false"))
                ? fixed(daemon, key, "")
                : "";
    }

    private int number(String key, int byDefault, int least, int greatest) throws NotImportable {
        String text = fixed(section, key, Integer.toString(byDefault));
        if (!text.matches("\\+?[0-9]{1,9}") || Integer.parseInt(text) < least || Integer.parseInt(text) > greatest) {
            throw new NotImportable(
                    "`" + key + "` is `" + text + "`; expected a number from " + least + " to " + greatest);
        }
        return Integer.parseInt(text);
    }

    private static boolean flag(String key, String text) throws NotImportable {
        String word = text.toLowerCase(Locale.ROOT);
        if (!TRUE.contains(word) && !FALSE.contains(word)) {
            throw new NotImportable("`" + key + "` is `" + text + "`; expected true or false");
        }
        return TRUE.contains(word);
    }

    /** A value that must be known now. */
    private String fixed(IniFile.Section from, String key, String byDefault) throws NotImportable {
        Map<String, Object> values = names();
        daemonVariables().forEach((name, value) -> values.put("ENV_" + name, value));
        String value = expand(from, key, byDefault, values);
        if (SupervisordText.hasReferences(value)) {
            throw new NotImportable("`" + key
                    + "` depends on supervisord's variables or host name, and no shell can expand it there; write the value itself");
        }
        return value;
    }

    /** supervisord expands its own {@code environment} twice. */
    private Map<String, String> daemonVariables() throws NotImportable {
        IniFile.Setting setting = daemon.settings().get("environment");
        return setting == null
                ? new LinkedHashMap<>()
                : SupervisordText
                        .variables(SupervisordText.expand("environment", expand(daemon, "environment", "", Map.of()),
                                name -> valueOf(name, setting, Map.of())));
    }

    private Map<String, Object> names() {
        return new HashMap<>(Map.of("program_name", name(), "group_name", group));
    }

    private static String expand(IniFile.Section from, String key, String byDefault, Map<String, Object> values)
            throws NotImportable {
        IniFile.Setting setting = from.settings().get(key);
        return setting == null
                ? byDefault
                : SupervisordText.expand(key, setting.value(), name -> valueOf(name, setting, values));
    }

    /** Nothing comes from the importer's own variables or host, which need not be supervisord's. */
    private static @Nullable Object valueOf(String name, IniFile.Setting setting, Map<String, Object> values) {
        if (values.containsKey(name)) {
            return values.get(name);
        }
        if (name.startsWith("ENV_") && SupervisordText.isShellName(name.substring("ENV_".length()))) {
            return SupervisordText.variable(name.substring("ENV_".length()));
        }
        return switch (name) {
            case "here" -> setting.here() == null ? null : setting.here().toString();
            case "host_node_name" -> SupervisordText.hostName();
            default -> null;
        };
    }
}
