package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.resources.Guard;
import dev.highlander.resources.GuardRules;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.pod.GuardRights;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/** Adds the guard to Deployments, StatefulSets and CronJobs. The pods of an object share one lease, unless each has claims of its own. */
public final class Injector {
    /** The guard's name, on each object that was added for it and has another. */
    static final String RIGHTS_OF = "highlander.plexobject.io/rights-of";
    /** The annotations by which Helm and Argo CD keep the rights together with their workload. */
    private static final List<String> INHERITED = List.of("postrenderer.helm.sh/postrender-filename",
            "argocd.argoproj.io/sync-wave");
    /** Two are usually a holder and a standby, as with a leader election of the program's own. */
    private static final int MOST_UNASKED_REPLICAS = 2;
    private static final String PASSIVE = "the annotation " + Annotations.PREFIX + "passive";

    private final InjectOptions options;
    private final ImageConfig.Source registries;
    private final Consumer<String> warnings;

    /** An object to guard, with a copy of its pod spec. */
    private record Target(ManifestObject object, Annotations annotations, PodSpec pod, Container main) {}

    public Injector(InjectOptions options, ImageConfig.Source registries, Consumer<String> warnings) {
        this.options = options;
        this.registries = registries;
        this.warnings = warnings;
    }

    /** Whether a text can be the value of a tenant's label. */
    public static boolean isTenant(String name) {
        return name.matches("[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?");
    }

    /**
     * Guards the {@link Selection} of a manifest, and puts each object's rights before it.
     *
     * @throws ManifestException with every problem, if something cannot be guarded
     */
    public void inject(Manifest manifest) {
        inject(manifest, true);
    }

    /**
     * The same as patches for the manifest as it was. The images stay the manifest's, so none is pinned.
     *
     * @throws ManifestException also if the manifest has a guard already
     */
    public KustomizePatches patches(Manifest manifest) {
        List<ManifestObject> before = manifest.objects().stream()
                .map(object -> new ManifestObject(object.tree().deepCopy()))
                .toList();
        tryEach(before, object -> {
            if (object.isWorkload() && object.isGuarded()) {
                throw object.error("it is guarded already; patches need the chart as it is without the guard");
            }
        });
        inject(manifest, false);
        for (ManifestObject added : manifest.added()) {
            if (Standbys.isStandbyObject(added)) {
                warnings.accept(added
                        + " does not follow the chart; inject again with each new image, or the standbys stop taking over");
            }
            if (added.is("Job")) {
                AdoptionJob.removeDeadline(added);
            }
        }
        return new KustomizePatches(before, manifest.objects(), manifest.added());
    }

    private void inject(Manifest manifest, boolean pinned) {
        List<ManifestObject> all = manifest.objects();
        List<ManifestObject> selected = Selection.of(manifest, options.only(), MOST_UNASKED_REPLICAS, warnings);
        List<ManifestObject> unguarded = selected.stream().filter(object -> !object.isGuarded()).toList();
        List<ManifestObject> workloads = all.stream().filter(ManifestObject::isWorkload).toList();
        Entrypoints entrypoints = new Entrypoints(options, workloads, registries, pinned, warnings);
        List<Target> targets = new ArrayList<>();
        tryEach(unguarded, object -> targets.add(toTarget(object, all)));
        checkEntrypointIsUnambiguous(targets, entrypoints);
        tryEach(targets, target -> {
            for (ManifestObject other : all) {
                if (Standbys.belongsTo(other, target.object)) {
                    manifest.remove(other);
                }
            }
            manifest.replace(target.object, guard(target, entrypoints, all));
        });
        tryEach(selected, object -> PrePulls.update(manifest, object, options, sharedMetadata(object), warnings));
    }

    private static void checkEntrypointIsUnambiguous(List<Target> targets, Entrypoints entrypoints) {
        SequencedSet<String> images = new LinkedHashSet<>();
        for (Target target : targets) {
            entrypoints.takerOfGeneral(target.object, target.main).ifPresent(images::add);
        }
        if (images.size() > 1) {
            throw new ManifestException("--entrypoint would go to " + images.size() + " images, "
                    + String.join(" and ", images)
                    + "; name the image or container of each, as in --entrypoint " + images.getFirst() + "=WORD");
        }
    }

    /** Applies an action to every item, and then throws all their problems together. */
    private static <T> void tryEach(List<T> items, Consumer<T> action) {
        List<String> problems = new ArrayList<>();
        for (T item : items) {
            try {
                action.accept(item);
            } catch (ManifestException e) {
                problems.add(e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new ManifestException(String.join("\n", problems));
        }
    }

    private Target toTarget(ManifestObject object, List<ManifestObject> all) {
        if (object.name().isEmpty()) {
            throw new ManifestException(
                    "a " + object.kind() + " has no metadata.name, after which its Lease would be named");
        }
        Annotations annotations = new Annotations(object);
        PodSpec pod = object.podSpec();
        return new Target(object, annotations, pod, checkedMain(object, pod, options.container(), all));
    }

    /** The main container of a pod. Rejects a pod that cannot be guarded. */
    static Container checkedMain(ManifestObject object, PodSpec pod, Optional<String> option,
            List<ManifestObject> all) {
        Annotations annotations = new Annotations(object);
        List<String> problems = new ArrayList<>();
        for (GuardRules.Obstacle obstacle : GuardRules.of(pod)) {
            String field = ManifestObject.field(object.template()) + ".spec." + obstacle.field();
            problems.add(object + ": " + field + ": found `" + obstacle.found() + "`, " + obstacle.expected());
        }
        if (!problems.isEmpty()) {
            throw new ManifestException(String.join("\n", problems));
        }
        Optional<String> name = annotations.container().or(() -> option);
        Container main = MainContainer.of(object, pod, name, all);
        if (annotations.passive().contains(main.getName())) {
            throw object.error(PASSIVE + " names " + main.getName() + ", the main container; remove it there, or name"
                    + " another in the annotation " + Annotations.PREFIX + "container");
        }
        return main;
    }

    /** Returns the object among those that it needs. */
    private List<ManifestObject> guard(Target target, Entrypoints entrypoints, List<ManifestObject> all) {
        ManifestObject object = target.object;
        PodSpec pod = target.pod;
        Consumer<String> warn = warning -> warnings.accept(object + ": " + warning);
        GuardShape shape = chooseShape(target, all, warn);
        GuardSettings settings = createSettings(target, shape.standbys() > 0);
        boolean hasStandbyObject = shape.standbys() > 0 && !options.keepReplicas();
        object.setPodSpec(pod);
        JsonNode before = object.tree().deepCopy();

        ImagePins pins = new ImagePins(pod);
        completeCommands(target, entrypoints, warn);
        pins.unify();
        setRollout(target, shape);
        guardPod(target, settings, shape, all, warn);
        int ordinals = settings.perOrdinal() ? OrdinalLeases.withReserve(object.ordinals()) : 1;
        List<HasMetadata> rights = GuardRights.forManifest(settings, ordinals, pod, options.agent().policyInstalled(),
                sharedMetadata(object));
        List<ManifestObject> objects = toManifestObjects(rights);
        if (objects.stream().noneMatch(right -> right.is("Secret"))) {
            GuardTemplate.removeTokenSecret(pod);
        }
        if (shape.standbys() > 0) {
            HolderServices.selectHolder(object, all, warnings);
            ManifestObject role = objects.stream().filter(right -> right.is("Role")).findFirst().orElseThrow();
            Standbys.allowReading(object, hasStandbyObject, role);
        }
        if (hasStandbyObject) {
            GuardTemplate.setVariable(pod, Variable.GUARD_PRIMARY, Standbys.primary(object));
        }
        if (shape.keepsOldPod() && options.antiAffinity()) {
            objects.addAll(toManifestObjects(AdoptionJob.of(object.name(), pod, sharedMetadata(object))));
        }
        object.setPodSpec(pod);
        mark(target);
        objects.add(object);
        if (shape.standbys() > 0) {
            Standbys.markRevision(object);
        }
        if (hasStandbyObject) {
            objects.add(Standbys.of(object, object.replicas() == 0 ? 0 : shape.standbys(), all));
        }
        Original.record(before, object);
        Controller controller = new Controller.Unknown("the manifest does not show the controller's settings");
        Preflight.warnings(object, pod, all, controller, shape).forEach(warn);
        return objects;
    }

    private GuardShape chooseShape(Target target, List<ManifestObject> all, Consumer<String> warn) {
        ManifestObject object = target.object;
        int standbys = countStandbys(target);
        Optional<String> obstacle = Optional.empty();
        if (standbys > 0) {
            boolean amongReplicas = options.keepReplicas() && object.replicas() > 1;
            obstacle = Standbys.obstacle(object, target.pod, amongReplicas, all);
            obstacle.ifPresent(why -> warn.accept("no standby: " + why));
        }
        boolean keptApart = options.antiAffinity() && object.text("/spec/template/spec/nodeName").isEmpty();
        // Standbys among its own replicas are replaced one by one, which keeps an old pod too.
        boolean keepOldPod = !(standbys > 0 && options.keepReplicas())
                && UpdateStrategy.asksToKeepOldPod(object, target.pod, keptApart, all, warn);
        GuardShape shape = GuardShape.of(target.pod, target.main, target.annotations.passive(),
                obstacle.isPresent() ? 0 : standbys, keepOldPod, PASSIVE);
        shape.warnings().forEach(warn);
        if (shape.standbys() > 0) {
            for (String claim : UpdateStrategy.unknownClaims(object, target.pod, all)) {
                warn.accept("claim " + claim
                        + " is not in the manifest. Unless it is ReadWriteMany, a standby on another node cannot mount it;"
                        + " then pass --standbys 0");
            }
        }
        return shape;
    }

    private int countStandbys(Target target) {
        ManifestObject object = target.object;
        if (object.is(ManifestObject.CRON_JOB)) {
            if (target.annotations.standbys().orElse(0) > 0) {
                throw object
                        .error("a CronJob has no standbys; remove the annotation " + Annotations.PREFIX + "standbys");
            }
            return 0;
        }
        if (Selection.isPerOrdinal(object)) {
            return 0;
        }
        Optional<Integer> requested = target.annotations.standbys().or(options::standbys);
        int standbys = requested.orElse(Math.max(0, object.replicas() - 1));
        if (standbys > Guard.MOST_STANDBYS) {
            throw object.error("spec.replicas: found `" + object.replicas() + "`, expected at most "
                    + (Guard.MOST_STANDBYS + 1) + ", as all but one become standbys; lower it, or pass --standbys");
        }
        return standbys;
    }

    private static void completeCommands(Target target, Entrypoints entrypoints, Consumer<String> warn) {
        target.annotations.withoutEffect(target.pod, target.main).forEach(warn);
        entrypoints.complete(target.object, target.pod, target.main);
        Set<String> passive = target.annotations.passive();
        for (Container container : PodContainers.all(target.pod).toList()) {
            String name = container.getName();
            if (!passive.contains(name) && !name.equals(target.main.getName())) {
                entrypoints.completeOther(target.object, target.pod, container);
            }
        }
    }

    /** Before the pod is guarded. No lease ever gets more than one replica, unless the user insists. */
    private void setRollout(Target target, GuardShape shape) {
        ManifestObject object = target.object;
        if (object.is(ManifestObject.CRON_JOB)) {
            return;
        }
        UpdateStrategy.apply(object, shape);
        int minReadySeconds = GuardedPod.minReadySeconds(target.main);
        if (shape.standbys() == 0 && minReadySeconds > object.tree().at("/spec/minReadySeconds").asInt(0)) {
            object.mapping("/spec").put("minReadySeconds", minReadySeconds);
        }
        if ((object.replicas() > 1 && !Selection.isPerOrdinal(object))
                || (object.replicas() == 1 && shape.standbys() > 0)) {
            object.mapping("/spec").put("replicas", options.keepReplicas() ? 1 + shape.standbys() : 1);
        }
    }

    private void guardPod(Target target, GuardSettings settings, GuardShape shape, List<ManifestObject> all,
            Consumer<String> warn) {
        ManifestObject object = target.object;
        PodSpec pod = target.pod;
        String annotations = object.template() + "/metadata/annotations";
        PodTemplateSpec template = new PodTemplateSpec(
                new ObjectMetaBuilder().withAnnotations(object.texts(annotations)).build(), pod);
        GuardTemplate.applyTo(template, target.main, settings, shape, target.annotations.passive(),
                object.texts("/spec/selector/matchLabels"), Optional.of(options.agent().resources())).forEach(warn);
        Map<String, String> given = object.texts(annotations);
        template.getMetadata().getAnnotations().forEach((name, value) -> {
            if (!value.equals(given.get(name))) {
                object.mapping(annotations).put(name, value);
            }
        });
        if (Selection.hasVolumesOfItsOwn(object) && !settings.perOrdinal()) {
            // A lease for each ordinal would do too, but the agents and controllers of 0.4.0 name ordinal 0's differently.
            GuardTemplate.setVariable(pod, Variable.GUARD_ORDINAL,
                    Integer.toString(object.tree().at("/spec/ordinals/start").asInt(0)));
        }
        GuardedPod.requireArchitecture(pod, options.agent().architectures());
        Placement.avoidLostNodes(pod);
        if (object.is(ManifestObject.CRON_JOB)) {
            guardRuns(object, pod);
        } else if (options.antiAffinity() && !settings.perOrdinal()) {
            // Guarded and unguarded ordinals must run side by side during a rollout. A pod's name keeps each from running twice.
            Placement.excludeUnguarded(object, pod, all);
        }
        boolean hasOnePod = shape.standbys() == 0 && !shape.keepsOldPod();
        if (options.antiAffinity() && hasOnePod && !object.is(ManifestObject.STATEFUL_SET)) {
            Placement.awaitPredecessor(object, pod)
                    .forEach(object.mapping(object.template() + "/metadata/labels")::put);
        }
    }

    private GuardSettings createSettings(Target target, boolean standbys) {
        Duration lease = target.annotations.leaseDuration().orElse(options.leaseDuration());
        Duration tolerance = target.annotations.outageTolerance(lease, options.outageTolerance());
        boolean perOrdinal = Selection.isPerOrdinal(target.object);
        GuardSettings settings = new GuardSettings(target.object.guardName(), lease, perOrdinal, standbys, "",
                options.agent().image(), Optional.empty());
        return settings.withOutageTolerance(tolerance);
    }

    private static void guardRuns(ManifestObject cron, PodSpec pod) {
        ObjectNode job = cron.mapping("/spec/jobTemplate/spec");
        if (job.path("completions").asInt(1) == 1 && job.path("parallelism").asInt(1) == 1) {
            GuardedPod.completeOnce(pod);
        }
        job.put("podReplacementPolicy", "TerminatingOrFailed");
    }

    private void mark(Target target) {
        ManifestObject object = target.object;
        for (String place : List.of("", object.template())) {
            ObjectNode labels = object.mapping(place + "/metadata/labels").put(InjectedMarks.INJECTED, "true");
            Optional<String> tenant = target.annotations.tenant().or(options::tenant);
            tenant.ifPresent(name -> labels.put(Marks.TENANT, name));
        }
        object.mapping(object.template() + "/metadata/annotations").put(Marks.MAIN_CONTAINER, target.main.getName());
    }

    /** Of the objects that are added for a workload. */
    private static ObjectMeta sharedMetadata(ManifestObject object) {
        ObjectMetaBuilder common = new ObjectMetaBuilder()
                .withNamespace(object.namespace().isEmpty() ? null : object.namespace())
                .addToLabels(InjectedMarks.INJECTED, "true")
                .addToAnnotations(RIGHTS_OF, object.guardName());
        Map<String, String> inherited = object.texts("/metadata/annotations");
        inherited.keySet().retainAll(INHERITED);
        return common.addToAnnotations(inherited).build();
    }

    private static List<ManifestObject> toManifestObjects(List<HasMetadata> added) {
        for (HasMetadata object : added) {
            ObjectMeta metadata = object.getMetadata();
            metadata.getAnnotations().remove(RIGHTS_OF, metadata.getName());
        }
        List<ManifestObject> objects = new ArrayList<>();
        for (HasMetadata object : added) {
            objects.add(new ManifestObject(ManifestObject.JSON.valueToTree(object)));
        }
        return objects;
    }
}
