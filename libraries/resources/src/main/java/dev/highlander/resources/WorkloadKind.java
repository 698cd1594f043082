package dev.highlander.resources;

import dev.highlander.resources.schema.Format;
import java.util.Arrays;
import java.util.Optional;

/** The four kinds of workload, with their names in the API, the config file and metrics. */
public enum WorkloadKind {
    /** One pod. */
    PROCESS("WorkloadProcess", "workloadprocesses", "wlp", "processes", "process", "processes", Format.NAME, 63),
    /** A CronJob; the API server appends eleven characters to its jobs' names. */
    CRON_JOB("WorkloadCronJob", "workloadcronjobs", "wlc", "cronJobs", "cronjob", "cronjobs", Format.NAME, 52),
    /** A Deployment and a Service. */
    SERVICE("WorkloadService", "workloadservices", "wls", "services", "service", "service", Format.SERVICE_NAME, 63),
    /** A StatefulSet, whose revision label appends eleven characters to its name, and a headless Service. */
    PERSISTENT("WorkloadPersistent", "workloadpersistents", "wlper", "persistentSets", "persistent", "persistent",
            Format.SERVICE_NAME, 52);

    private final String resourceKind;
    private final String plural;
    private final String shortName;
    private final String configList;
    private final String type;
    private final String apiGroup;
    private final Format nameFormat;
    private final int longestName;

    WorkloadKind(String resourceKind, String plural, String shortName, String configList, String type, String apiGroup,
            Format nameFormat, int longestName) {
        this.resourceKind = resourceKind;
        this.plural = plural;
        this.shortName = shortName;
        this.configList = configList;
        this.type = type;
        this.apiGroup = apiGroup;
        this.nameFormat = nameFormat;
        this.longestName = longestName;
    }

    /** Returns the {@code kind} of the custom resource, such as {@code WorkloadProcess}. */
    public String resourceKind() {
        return resourceKind;
    }

    /** Returns the custom resource's plural name, as used in API paths. */
    public String plural() {
        return plural;
    }

    /** Returns the short name for {@code kubectl}. */
    public String shortName() {
        return shortName;
    }

    /** Returns the name of this kind's list under {@code workloads} in a config file. */
    public String configList() {
        return configList;
    }

    /** Returns its name in the status API and in metrics. */
    public String type() {
        return type;
    }

    /** Returns its group in {@code /api/workloads}. */
    public String apiGroup() {
        return apiGroup;
    }

    /** Returns the name format that is valid for all objects created for this kind. */
    public Format nameFormat() {
        return nameFormat;
    }

    /** Returns the greatest length of such a name. */
    public int longestName() {
        return longestName;
    }

    /** Returns whether a name is valid for all objects created for this kind. */
    public boolean acceptsName(String name) {
        return nameFormat.accepts(name) && name.length() <= longestName;
    }

    /** Describes valid names, for error messages. */
    public String expectedName() {
        String expected = nameFormat.expected();
        return longestName == 63 ? expected : expected + ", and at most " + longestName + " characters for this kind";
    }

    /** Returns the kind whose custom resource is of the given {@code kind}. */
    public static Optional<WorkloadKind> ofResourceKind(String resourceKind) {
        return Arrays.stream(values()).filter(kind -> kind.resourceKind.equals(resourceKind)).findFirst();
    }

    /** Returns {@link #type()}, the name that logs, labels and metrics use. */
    @Override
    public String toString() {
        return type;
    }
}
