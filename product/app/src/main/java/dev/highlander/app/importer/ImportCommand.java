package dev.highlander.app.importer;

import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.importer.CrontabImporter.Owner;
import dev.highlander.io.FileText;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.schema.Format;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the jobs of a crontab, the programs of supervisord, or Kubernetes CronJobs as workloads. */
@Command(name = "import", mixinStandardHelpOptions = true, description = {
    "Converts a crontab, a file of supervisord, or manifests of Kubernetes CronJobs, to a configuration file or custom resources.",
    "It changes nothing. Standard error names what cannot be kept, and says how to switch over."}, footer = {"",
        "Examples:",
        "  crontab -l | highlander import --host - >jobs.yaml",
        "  highlander import --host /etc/cron.d/backup",
        "  highlander import --host /etc/supervisor/supervisord.conf >programs.yaml",
        "  kubectl get cronjobs -o yaml | highlander import -", "",
        "Exit code 0 if everything was imported, 1 if a part was left out, 2 if nothing was imported."})
public final class ImportCommand implements Callable<Integer> {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern MANIFEST = Pattern.compile("(?m)^[ \\t]*+(\\{|[\"']?(apiVersion|kind)[\"']? *:)");
    private static final String FROM_CRON = """
            To switch over without a double run, at a time when no job is due:
              1. Comment out the imported lines in the crontab, on every machine that has them.
              2. Wait until the commands that cron has started have ended.
            """;
    private static final String FROM_SUPERVISORD = """
            To switch over without running a program twice:
              1. Stop the imported programs with `supervisorctl stop`, on every machine that has them.
              2. Remove their sections, and run `supervisorctl update`.
              3. Add the result to your config file or its included folder, and run `highlander reload`.
            The programs get their own user's HOME and USER, and none of supervisord's variables, such as SUPERVISOR_PROCESS_NAME.""";
    private static final Pattern UNIT = Pattern.compile("(?m)^\\[(Unit|Service|Timer)]");
    private static final String HOST_ADVICE = """

            `up` must run as root, or as the jobs' user.
            The umask is 022, whereas cron may give an ordinary user 002. If a job's files must be writable by their \
            group, begin its command with `umask 002;`.""";
    private static final String RECEIVER = """

            Jobs whose output cron would mail have `notifyOnOutput`. Nothing is sent until the config file has a receiver:
              notifications:
                receivers:
                  - name: ops
                    format: mail
                    includeOutput: true
                    mail: {host: smtp.example.com, from: highlander@example.com, to: [ops@example.com]}""";
    private static final String CONTAINER_WARNING = """

            Warning: these jobs are containers. They see no other process or PID, their background processes are killed, their PATH \
            is /usr/bin:/bin, and systemctl, sudo and mail may fail. To run them as cron does, pass --host.""";

    @Parameters(paramLabel = "FILE", description = "A crontab, a file of supervisord, or manifests in YAML or JSON, of at most 1 MiB; - for standard input.")
    Path file;

    @Option(names = {"-o",
        "--output"}, paramLabel = "FORM", description = "config or resources. Default: resources for manifests, and otherwise config.")
    ImportedJobs.@Nullable Form output;

    @Option(names = {"-n", "--namespace"}, paramLabel = "NAME", description = "The namespace of jobs that name none.")
    @Nullable
    String namespace;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "The time zone of schedules that name none. Default: this machine's for a crontab, UTC for manifests.")
    @Nullable
    String timeZone;

    @Option(names = "--host", description = "Write a crontab's jobs as host programs, which run as under cron, on a machine with `highlander up`. Without it they are containers. A file of supervisord needs it.")
    boolean host;

    @Option(names = "--failover", description = "With --host: write `failover: true`, so that each job runs on any live server.")
    boolean failover;

    @Option(names = "--server", paramLabel = "NAME", description = "With --host: the server on which the jobs run, or which they prefer with --failover.")
    @Nullable
    String server;

    @Option(names = "--image", paramLabel = "IMAGE", description = "The image of a crontab's jobs, which the process runtime ignores. Default: debian:stable-slim.")
    String image = "debian:stable-slim";

    @Option(names = "--system", description = "The crontab has a user column. Default for etc/crontab and files in cron.d.")
    boolean system;

    @Option(names = "--user", paramLabel = "NAME", description = "The crontab is this user's, and its jobs run as that user. Default for a file under spool/cron: its name. For supervisord, the user of programs that have none; by default your own.")
    @Nullable
    String user;

    @Option(names = "--accounts", paramLabel = "DIR", description = "The directory with the passwd and group files of the crontab's machine. Default: /etc.")
    Path accounts = Path.of("/etc");

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        check("--namespace", namespace, Format.NAME);
        check("--time-zone", timeZone, Format.TIME_ZONE);
        check("--image", image, Format.IMAGE);
        check("--server", server, Format.SUBDOMAIN);
        if (!host && (failover || server != null)) {
            throw new UserError((failover ? "--failover" : "--server") + " is for host programs; add --host");
        }
        if (host && isGiven("--image")) {
            throw new UserError("--host writes programs of this machine, and --image containers; use one or the other");
        }
        if (system && user != null) {
            throw new UserError(
                    "--system takes the users from the file, and --user names one for all lines; use one or the other");
        }
        String text = read(file);
        boolean supervisord = SupervisordImporter.recognises(text);
        boolean manifests = !supervisord && MANIFEST.matcher(text).find();
        ImportedJobs.Form form = Objects.requireNonNullElse(output,
                manifests ? ImportedJobs.Form.resources : ImportedJobs.Form.config);
        ImportedJobs jobs = new ImportedJobs(form, Optional.ofNullable(namespace));
        if (supervisord) {
            importSupervisord(text, jobs);
        } else if (manifests) {
            importManifests(text, jobs);
        } else if (UNIT.matcher(text).find()) {
            throw new UserError(name(file) + " is a unit of systemd, which cannot be imported;"
                    + " the guide \"Move from supervisord or systemd\" has a table of its settings");
        } else {
            importCrontab(text, jobs);
        }

        PrintWriter err = Printable.writer(spec.commandLine().getErr());
        jobs.messages().forEach(err::println);
        if (jobs.count() == 0) {
            throw new UserError(
                    name(file) + (supervisord
                            ? " has no [program:NAME] section that can be imported"
                            : " has no job that can be imported; expected a crontab, a file of supervisord, or manifests of CronJobs"));
        }
        // UTF-8 whatever the locale is.
        System.out.write(jobs.yaml().getBytes(StandardCharsets.UTF_8));
        if (System.out.checkError()) {
            throw new UserError("the result cannot be written to standard output; check that the disk has room");
        }
        err.printf(Locale.ROOT, "Imported: %d. Left out: %d. Nothing has been changed.%n%s%n", jobs.count(),
                jobs.leftOut(),
                (supervisord ? FROM_SUPERVISORD : advice(manifests, form)) + (jobs.notifiesOfOutput() ? RECEIVER : ""));
        return jobs.leftOut() == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void importManifests(String text, ImportedJobs jobs) {
        for (String option : List.of("--host", "--image", "--system", "--user", "--accounts")) {
            if (isGiven(option)) {
                throw new UserError(option + " is for a crontab, but " + name(file) + " has manifests; leave it out");
            }
        }
        Problems problems = new Problems();
        List<Value> documents = YamlDocument.readAll(name(file), text, problems);
        if (problems.hasErrors()) {
            throw new UserError(problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n")));
        }
        documents.forEach(new CronJobImporter(Optional.ofNullable(timeZone), jobs)::read);
    }

    private void importSupervisord(String text, ImportedJobs jobs) {
        if (!host) {
            throw new UserError(name(file) + " is a file of supervisord, whose programs are host programs; add --host");
        }
        for (String option : List.of("--system", "--accounts", "--time-zone")) {
            if (isGiven(option)) {
                throw new UserError(
                        option + " is for a crontab, but " + name(file) + " is a file of supervisord; leave it out");
            }
        }
        IniFile ini = new IniFile();
        ini.read(name(file), text, isStandardInput(file) ? null : file.toAbsolutePath().normalize().getParent());
        new SupervisordIncludes(ImportCommand::read, jobs).addTo(ini);
        SupervisordImporter.DefaultUser defaultUser = user == null
                ? new SupervisordImporter.DefaultUser(System.getProperty("user.name"),
                        "your account; if supervisord runs as another, pass --user")
                : new SupervisordImporter.DefaultUser(user, "as --user says");
        new SupervisordImporter(defaultUser, failover, Objects.requireNonNullElse(server, ""), jobs).read(ini);
    }

    private void importCrontab(String text, ImportedJobs jobs) {
        new CrontabImporter(new CrontabImporter.Settings(owner(),
                Account.parse(read(accounts.resolve("passwd")), read(accounts.resolve("group"))),
                host ? "" : image, Objects.requireNonNullElse(timeZone, ""), failover,
                Objects.requireNonNullElse(server, "")), jobs)
                .read(name(file), text);
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private Owner owner() {
        String path = isStandardInput(file) ? "" : file.toAbsolutePath().normalize().toString();
        if (user != null) {
            return new Owner.Named(user);
        }
        if (system || path.matches(".*/(etc/crontab|cron\\.d/[^/]+)")) {
            return new Owner.PerLine();
        }
        return path.contains("/spool/cron/")
                ? new Owner.Named(String.valueOf(file.getFileName()))
                : new Owner.Caller(System.getProperty("user.name"),
                        System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
    }

    private String advice(boolean manifests, ImportedJobs.Form form) {
        String start = form == ImportedJobs.Form.resources
                ? "Apply the result: kubectl apply -f FILE"
                : "Add the result to your controller's config file"
                        + (manifests
                                ? "."
                                : ", or run: highlander up --config FILE");
        if (manifests) {
            return """
                    To switch over without a double run, at a time when no job is due:
                      1. %s
                      2. Wait until a controller reports NameClash for each workload, as in `highlander describe NAME`. Otherwise stop here.
                      3. Suspend each imported CronJob: kubectl patch cronjob NAME -p '{"spec":{"suspend":true}}'
                      4. Wait until its Jobs have ended. Then delete it, also from its chart or repository: the workload needs its name."""
                    .formatted(start);
        }
        if (host) {
            return FROM_CRON + "  3. " + start + HOST_ADVICE;
        }
        return FROM_CRON + "  3. " + start + "\n"
                + (owner() instanceof Owner.Caller
                        ? "The jobs run as the user of `up` or of the image; --user sets one."
                        : "The jobs name their users, so `up` must run as root.")
                + " Each needs its programs and its HOME directory where it runs. No output is mailed."
                + (isGiven("--image") ? "" : CONTAINER_WARNING);
    }

    private static void check(String option, @Nullable String value, Format format) {
        if (value != null && !format.accepts(value)) {
            throw new UserError(option + " " + value + ": " + format.expected());
        }
    }

    private static String read(Path path) {
        if (Files.isDirectory(path)) {
            throw new UserError(path + " is a directory; import its files one by one");
        }
        try (InputStream in = isStandardInput(path) ? System.in : Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new UserError(name(path) + " is larger than 1 MiB; import it in parts");
            }
            return FileText.decode(bytes);
        } catch (IOException e) {
            throw new UserError(name(path) + " cannot be read (" + e.getClass().getSimpleName()
                    + "); check its name and permissions");
        }
    }

    private static String name(Path path) {
        return isStandardInput(path) ? "standard input" : path.toString();
    }

    private static boolean isStandardInput(Path path) {
        return path.toString().equals("-");
    }
}
