package dev.highlander.resources.internal;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Guard;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.Script;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.schema.Spans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds what a spec says, but would not be done. Each is a {@link Refusal}. */
public final class RefusalRules {
    /** Before a parenthesis it is the escape of a {@code $(NAME)}. */
    private static final Pattern TWO_DOLLARS = Pattern.compile("\\$\\$(?!\\()");
    private static final Pattern SHEBANG = Pattern.compile("\\s*+#![ \\t]*+(?:\\S*/env[ \\t]++)?(\\S*+)(.*)");

    private final List<Refusal> refusals = new ArrayList<>();

    private RefusalRules() {}

    /** {@code limitIsWritten} is whether the user has written {@code maxRestarts}, which may equal its default. */
    public static List<Refusal> of(WorkloadSpec spec, boolean limitIsWritten) {
        RefusalRules rules = new RefusalRules();
        PodTemplate pod = spec.template();
        pod.script().ifPresent(script -> rules.checkScript(script, pod));
        if (pod.isHostProgram()) {
            rules.checkDollars(pod);
            StopSignals.refusal(pod).ifPresent(rules.refusals::add);
        }
        if (pod.failsOver()) {
            pod.guard().ifPresent(rules::checkFailover);
        }
        switch (spec) {
            case ProcessSpec process -> rules.checkProcess(process, limitIsWritten);
            case CronJobSpec cron -> rules.checkCronJob(cron);
            case ServiceSpec service -> rules.checkService(pod, service.healthCheckPath(), service.healthCheckPort());
            case PersistentSpec set -> rules.checkService(pod, set.healthCheckPath(), set.healthCheckPort());
        }
        return List.copyOf(rules.refusals);
    }

    private void checkScript(Script script, PodTemplate pod) {
        if (!pod.command().isEmpty() || !pod.args().isEmpty()) {
            refuse(pod.command().isEmpty() ? "args" : "command", "a list",
                    "expected none beside `script`, which alone would run; remove one of the two");
        }
        Matcher shebang = SHEBANG.matcher(script.commands().isEmpty() ? "" : script.commands().getFirst());
        if (shebang.lookingAt()) {
            String options = shebang.group(2).strip();
            if (!fileName(shebang.group(1)).equals(fileName(script.shell()))) {
                refuse("script.commands[0]", shebang.group().strip(), "but " + script.shell()
                        + " runs the script; name the shell in `script.shell`, or remove the `#!` line");
            } else if (!options.isEmpty() && !options.equals("-e")) {
                refuse("script.commands[0]", shebang.group().strip(),
                        "but the shell gets no options from a `#!` line; write `set " + options + "` instead");
            }
        }
        refusals.addAll(new HiddenFailures(script).refusals());
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private void checkDollars(PodTemplate pod) {
        checkDollars("command", pod.command());
        checkDollars("args", pod.args());
        pod.env().forEach((name, value) -> checkDollars("env." + name, value));
        Container main = pod.mainContainer().orElse(null);
        if (main != null) {
            String path = "template.spec.containers["
                    + pod.template().orElseThrow().getSpec().getContainers().indexOf(main) + "].";
            checkDollars(path + "command", main.getCommand());
            checkDollars(path + "args", main.getArgs());
            for (EnvVar variable : main.getEnv()) {
                checkDollars(path + "env." + variable.getName(), variable.getValue());
            }
        }
    }

    private void checkDollars(String field, List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            checkDollars(field + "[" + i + "]", words.get(i));
        }
    }

    private void checkDollars(String field, @Nullable String text) {
        if (text != null && TWO_DOLLARS.matcher(text).find()) {
            refuse(field, "$$", "which the program would get as `$`; write one `$` if you mean that,"
                    + " and for both use `script` or `envFile`");
        }
    }

    private void checkFailover(Guard guard) {
        String remedy = "but a program with `failover` has no agent, image or standby, and restarts on another server; remove it";
        if (guard.standbys() > 0) {
            refuse("guard.standbys", Integer.toString(guard.standbys()), remedy);
        }
        if (guard.resources().isPresent()) {
            refuse("guard.resources", "a mapping", remedy);
        }
        if (guard.prePull().orElse(false)) {
            refuse("guard.prePull", "true", remedy);
        }
    }

    private void checkProcess(ProcessSpec process, boolean limitIsWritten) {
        checkNoService(process.template());
        int limit = process.maxRestarts();
        if (limit >= 0 && process.restartPolicy() != RestartPolicy.Never
                && (limitIsWritten || limit != Retries.DEFAULT_MAX_RESTARTS)) {
            refuse("maxRestarts", Integer.toString(limit), "but `restartPolicy: " + process.restartPolicy()
                    + "` restarts the program without a limit; remove `maxRestarts`, or set `restartPolicy: Never`");
        }
    }

    private void checkCronJob(CronJobSpec cron) {
        checkNoService(cron.template());
        if (cron.retryDelay().isPresent() && cron.limits().backoffLimit().orElse(Retries.DEFAULT_BACKOFF_LIMIT) == 0) {
            refuse("retryDelay", Spans.format(cron.retryDelay().get()),
                    "but nothing is retried with `backoffLimit: 0`, which is also a host program's default;"
                            + " set `backoffLimit` to the number of retries, or remove `retryDelay`");
        }
    }

    private void checkNoService(PodTemplate pod) {
        for (int i = 0; i < pod.ports().size(); i++) {
            Optional<Integer> port = pod.ports().get(i).servicePort();
            if (port.isPresent()) {
                refuse("ports[" + i + "].servicePort", port.get().toString(),
                        "but only services and persistent sets get a Service; remove it, or declare a service");
            }
        }
    }

    private void checkService(PodTemplate pod, Optional<String> healthPath, Optional<Integer> healthPort) {
        RestartPolicy policy = pod.effectiveRestartPolicy().orElse(RestartPolicy.Always);
        if (policy != RestartPolicy.Always) {
            refuse("restartPolicy", policy.name(),
                    "but the pods of this kind are always restarted; remove it, or declare a process");
        }
        if (healthPath.isEmpty() && healthPort.isPresent()) {
            refuse("healthCheckPort", healthPort.get().toString(),
                    "but nothing is checked without `healthCheckPath`; add a path such as `/healthz`, or remove the port");
        }
    }

    private void refuse(String field, String found, String remedy) {
        refusals.add(new Refusal(field, found, remedy));
    }
}
