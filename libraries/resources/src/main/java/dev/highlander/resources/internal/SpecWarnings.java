package dev.highlander.resources.internal;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Guard;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.RunLimits;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.schema.Format;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the settings of a valid spec that cannot work, or have no effect. {@code validate} and {@code describe} show
 * them.
 */
public final class SpecWarnings {
    /** Container runtimes refuse a lower limit, or kill the container while it starts. */
    private static final BigDecimal LEAST_MEMORY = BigDecimal.valueOf(4 << 20);
    private static final BigDecimal ONE_PAGE = BigDecimal.valueOf(1 << 12);
    private static final BigDecimal TOO_MANY_CORES = BigDecimal.valueOf(100);

    /** Also with options or {@code compose} before {@code exec}, but not with a lock inside the container. */
    private static final Pattern DOCKER_EXEC = Pattern.compile(
            "\\b(docker|podman)(-compose)?( +(?!run )[^\\s;&|]{1,200}){0,10}? +exec (?![^;&|\\n]{0,500}\\bflock )");

    /** A warning about the field with this path below the spec. */
    public record Warning(String field, String message) {
        @Override
        public String toString() {
            return field + ": " + message;
        }
    }

    private final List<Warning> warnings = new ArrayList<>();

    private SpecWarnings() {}

    public static List<Warning> of(WorkloadSpec spec) {
        SpecWarnings found = new SpecWarnings();
        found.checkPod(spec.template());
        found.warnings.addAll(CommandWarnings.of(spec.template()));
        switch (spec) {
            case ProcessSpec process -> found.checkProcess(process);
            case CronJobSpec cron -> found.checkCronJob(cron);
            case ServiceSpec _ -> {
            }
            case PersistentSpec set -> found.checkPersistent(set);
        }
        return List.copyOf(found.warnings);
    }

    private void checkPod(PodTemplate pod) {
        StopSignals.warning(pod).ifPresent(warnings::add);
        if (pod.isHostProgram() && !pod.isPlainProcess()) {
            warn("guard", "makes this host program a container: it sees no other process, `systemctl` and mail do not"
                    + " work, its background processes are killed, and the defaults are `backoffLimit: 6` and"
                    + " `maxRestarts: 5`; add `failover: true` to keep it a plain process");
        }
        if (pod.isHostProgram()) {
            checkDockerExec("command", String.join(" ", pod.command()) + " " + String.join(" ", pod.args()));
            pod.script().ifPresent(script -> checkDockerExec("script", String.join("\n", script.commands())));
        }
        checkAmounts("resources", pod.resources());
        pod.guard().flatMap(Guard::resources).ifPresent(amounts -> checkAmounts("guard.resources", amounts));
        for (int i = 0; i < pod.sidecars().size(); i++) {
            checkAmounts("sidecars[" + i + "].resources", pod.sidecars().get(i).resources());
        }
        pod.template().map(PodTemplateSpec::getSpec).ifPresent(spec -> {
            checkContainers("template.spec.initContainers", spec.getInitContainers());
            checkContainers("template.spec.containers", spec.getContainers());
        });
    }

    private void checkDockerExec(String field, String text) {
        if (DOCKER_EXEC.matcher(text.replace("\\\n", " ")).find()) {
            warn(field, "a stop or a timeout ends only the client of `docker exec`, so the next start can overlap its"
                    + " command; use `docker exec NAME flock -n FILE timeout SECONDS COMMAND`");
        }
    }

    private void checkProcess(ProcessSpec process) {
        if (process.startAtBoot().orElse(false) && process.restartPolicy() == RestartPolicy.Always) {
            warn("startAtBoot", "has no effect with `restartPolicy: Always`, which never completes; remove it");
        }
        int limit = process.maxRestarts();
        if (limit >= 0 && process.restartPolicy() == RestartPolicy.Never) {
            process.template().guard().filter(guard -> guard.standbys() > limit)
                    .ifPresent(guard -> warn("guard.standbys",
                            "a standby starts the program again after a failure, so `maxRestarts: " + limit
                                    + "` allows only " + limit + " of " + guard.standbys()
                                    + "; raise `maxRestarts`, or set it to -1"));
        }
    }

    private void checkCronJob(CronJobSpec cron) {
        CrontabSyntax.warnings(cron.schedule()).forEach(message -> warn("schedule", message));
        if (cron.timeZone().isPresent() && cron.schedule().startsWith("@every")) {
            warn("timeZone", "has no effect on `" + cron.schedule() + "`, which counts elapsed time; remove it");
        }
        if (cron.template().restartOnChange().orElse(false)) {
            warn("restartOnChange", "has no effect on a cron job, as each run reads the current ConfigMaps; remove it");
        }
        if (cron.template().failsOver() && cron.template().guard().isPresent()
                && cron.concurrencyPolicy() == ConcurrencyPolicy.Allow) {
            warn("guard", "has no effect with `concurrencyPolicy: Allow`, which needs no lease; remove one of the two");
        }
        cron.retryDelay().ifPresent(delay -> checkRetryDelay(delay, cron.limits()));
        if (Retries.areInPlace(cron)) {
            warn("backoffLimit",
                    "the pod has init containers, an emptyDir or an ephemeral volume, so retries restart in place, and Kubernetes stops the last retry as it starts;"
                            + " set `restartPolicy: Never` to give each attempt a new pod");
        }
    }

    private void checkRetryDelay(Duration delay, RunLimits limits) {
        if (delay.toSeconds() >= limits.activeDeadlineSeconds().orElse(Long.MAX_VALUE)) {
            warn("retryDelay", "leaves no time for a retry, because `activeDeadlineSeconds` includes the pauses;"
                    + " shorten it, or raise the deadline");
        }
    }

    private void checkPersistent(PersistentSpec set) {
        for (int i = 0; i < set.persistentVolumes().size(); i++) {
            checkBytes("persistentVolumes[" + i + "].size", set.persistentVolumes().get(i).size(), ONE_PAGE);
        }
    }

    private void checkContainers(String field, List<Container> containers) {
        for (int i = 0; i < containers.size(); i++) {
            String path = field + "[" + i + "].resources.limits.memory";
            Optional.ofNullable(containers.get(i).getResources()).map(resources -> resources.getLimits().get("memory"))
                    .map(Quantity::toString).filter(Format.QUANTITY::accepts)
                    .ifPresent(limit -> checkBytes(path, limit, LEAST_MEMORY));
        }
    }

    private void checkAmounts(String field, ResourceAmounts amounts) {
        amounts.memoryRequest().ifPresent(amount -> checkBytes(field + ".memoryRequest", amount, ONE_PAGE));
        amounts.memoryLimit().ifPresent(amount -> checkBytes(field + ".memoryLimit", amount, LEAST_MEMORY));
        amounts.cpuRequest().ifPresent(amount -> checkCores(field + ".cpuRequest", amount));
        amounts.cpuLimit().ifPresent(amount -> checkCores(field + ".cpuLimit", amount));
    }

    private void checkBytes(String field, String amount, BigDecimal least) {
        Quantity quantity = new Quantity(amount);
        BigDecimal bytes = quantity.getNumericalAmount();
        if (bytes.signum() > 0 && bytes.compareTo(least) < 0) {
            warn(field,
                    "`" + amount + "` is only " + bytes.stripTrailingZeros().toPlainString()
                            + " bytes, which is too little; write an amount such as `"
                            + quantity.getAmount() + (amount.contains("M") ? "Gi`" : "Mi`"));
        }
    }

    private void checkCores(String field, String amount) {
        Quantity quantity = new Quantity(amount);
        if (!amount.endsWith("m") && quantity.getNumericalAmount().compareTo(TOO_MANY_CORES) >= 0) {
            warn(field, "`" + amount + "` counts whole cores; for thousandths of a core, write `" + quantity.getAmount()
                    + "m`");
        }
    }

    private void warn(String field, String message) {
        warnings.add(new Warning(field, message));
    }
}
