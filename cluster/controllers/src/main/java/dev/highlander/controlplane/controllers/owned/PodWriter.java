package dev.highlander.controlplane.controllers.owned;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramRef;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.internal.Rejections;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Creates and deletes an owner's pods, records events on the owner, and tracks expectations for those writes.
 *
 * <p>Check {@link #upToDate} before counting pods, because a stale cache would cause duplicates. Thread-safe.
 */
public final class PodWriter {
    /** The expectations timeout, as in Kubernetes. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    private final KubernetesClient client;
    private final ApiRequests api;
    private final Events events;
    private final Wording wording;
    private final Expectations<NamespacedName> expectations;

    /** The format of event messages. It follows Kubernetes, because tools and users search for those messages. */
    public enum Wording {
        /** For interchangeable pods: {@code Created pod: web-x7k2p}. */
        OF_MANY {
            @Override
            String done(String verb, HasMetadata owner, String pod) {
                return Character.toUpperCase(verb.charAt(0)) + verb.substring(1) + "d pod: " + pod;
            }

            @Override
            String failed(String verb, HasMetadata owner, String pod, String reason) {
                return "Error " + verb.substring(0, verb.length() - 1) + "ing: " + reason;
            }
        },
        /** For pods with a stable identity: {@code create Pod web-0 in StatefulSet web successful}. */
        OF_EACH {
            @Override
            String done(String verb, HasMetadata owner, String pod) {
                return of(verb, owner, pod) + " successful";
            }

            @Override
            String failed(String verb, HasMetadata owner, String pod, String reason) {
                return of(verb, owner, pod) + " failed error: " + reason;
            }

            private static String of(String verb, HasMetadata owner, String pod) {
                return verb + " Pod " + pod + " in " + owner.getKind() + " " + owner.getMetadata().getName();
            }
        };

        abstract String done(String verb, HasMetadata owner, String pod);

        abstract String failed(String verb, HasMetadata owner, String pod, String reason);
    }

    /**
     * Creates a writer for interchangeable pods.
     *
     * @param events the controller's event recorder
     */
    public PodWriter(ClusterView view, Events events) {
        this(view, events, Wording.OF_MANY);
    }

    /**
     * Creates a writer.
     *
     * @param events the controller's event recorder
     * @param wording the format of event messages
     */
    public PodWriter(ClusterView view, Events events, Wording wording) {
        this.client = view.client();
        this.api = new ApiRequests(client);
        this.events = events;
        this.wording = wording;
        Informer<Pod> pods = view.all(Pod.class);
        this.expectations = new Expectations<>(name -> pods.get(name.toString()), pods::revision, view.time(),
                PATIENCE);
    }

    /** Whether the cache reflects all pod creations and deletions for this owner. If not, a watch event will follow. */
    public boolean upToDate(NamespacedName owner) {
        return expectations.met(owner);
    }

    /** Forgets an owner that is gone. */
    public void forget(NamespacedName owner) {
        expectations.forget(owner);
    }

    /** Builds a pod from a template, with a controller reference and a generateName. */
    public static Pod from(PodTemplateSpec template, HasMetadata owner) {
        ObjectMeta given = requireNonNullElse(template.getMetadata(), new ObjectMeta());
        return new PodBuilder().withNewMetadata()
                .withNamespace(owner.getMetadata().getNamespace())
                .withGenerateName(owner.getMetadata().getName() + "-")
                .withLabels(requireNonNullElse(given.getLabels(), Map.of()))
                .withAnnotations(requireNonNullElse(given.getAnnotations(), Map.of()))
                .withFinalizers(given.getFinalizers())
                .withOwnerReferences(Owners.controlling(owner))
                .endMetadata()
                .withSpec(template.getSpec())
                .build();
    }

    /**
     * Creates a pod.
     *
     * @throws KubernetesClientException if it is rejected; an event on the owner records why
     */
    public void create(HasMetadata owner, Pod pod) {
        create(owner, pod, client.getKubernetesSerialization().asJson(pod));
    }

    private void create(HasMetadata owner, Pod pod, String json) {
        String namespace = pod.getMetadata().getNamespace();
        ApiRequests.Created created;
        try {
            created = api.createOrFail("/api/v1/namespaces/" + namespace + "/pods", json);
        } catch (KubernetesClientException e) {
            // A name conflict may be our own pod, which is not cached yet.
            if (!isLeaving(e) && e.getCode() != 409) {
                events.warning(owner, "FailedCreate",
                        wording.failed("create", owner, String.valueOf(pod.getMetadata().getName()), reason(e)));
            }
            throw e;
        }
        expectations.written(NamespacedName.of(owner), NamespacedName.of(namespace, created.name()),
                created.resourceVersion());
        if (!HostProgram.isRun(pod.getSpec())) {
            events.normal(owner, "SuccessfulCreate", wording.done("create", owner, created.name()));
        }
    }

    /**
     * Creates pods with slow start, in batches of 1, 2, 4 and so on, so that a rejected template costs few requests.
     *
     * @param pod builds the pod for a 0-based index
     * @throws KubernetesClientException the first failure; later batches are skipped
     */
    public void createAll(HasMetadata owner, int count, IntFunction<Pod> pod) throws InterruptedException {
        SlowStart.run(count, number -> create(owner, pod.apply(number)));
    }

    /** Like {@link #createAll}, for pods that differ only in their generated names. */
    public void createAlike(HasMetadata owner, int count, Pod pod) throws InterruptedException {
        String json = client.getKubernetesSerialization().asJson(pod);
        SlowStart.run(count, _ -> create(owner, pod, json));
    }

    /** Deletes a pod gracefully, with a UID precondition. Ignores a pod that is already gone. */
    public void delete(HasMetadata owner, Pod pod) {
        delete(owner, pod, null);
    }

    /**
     * Deletes a pod unless it has changed since it was read; the event of that change causes another reconcile. An update needs this, because
     * a pod that is unready in the cache may be serving already.
     */
    public void deleteIfUnchanged(HasMetadata owner, Pod pod) {
        delete(owner, pod, pod.getMetadata().getResourceVersion());
    }

    private void delete(HasMetadata owner, Pod pod, @Nullable String resourceVersion) {
        String name = pod.getMetadata().getName();
        try {
            client.raw("/api/v1/namespaces/" + pod.getMetadata().getNamespace() + "/pods/" + name, "DELETE",
                    new DeleteOptionsBuilder().withNewPreconditions().withUid(pod.getMetadata().getUid())
                            .withResourceVersion(resourceVersion).endPreconditions().build());
        } catch (KubernetesClientException e) {
            if (e.getCode() == 404 || e.getCode() == 409) {
                return;
            }
            events.warning(owner, "FailedDelete", wording.failed("delete", owner, name, reason(e)));
            throw e;
        }
        expectations.deleted(NamespacedName.of(owner), pod);
        // The history of a host program has the end of its run.
        if (ProgramRef.of(owner).isEmpty()) {
            events.normal(owner, "SuccessfulDelete", wording.done("delete", owner, name));
        }
    }

    /** Deletes pods concurrently. */
    public void deleteAll(HasMetadata owner, Collection<Pod> pods) throws InterruptedException {
        List<Pod> all = List.copyOf(pods);
        SlowStart.together(all.size(), number -> delete(owner, all.get(number)));
    }

    /** Whether a create was rejected because the namespace is terminating, which needs no report. */
    public static boolean isLeaving(KubernetesClientException e) {
        return Rejections.isNamespaceTerminating(e);
    }

    /** Returns the API server's message, without the client's additions. */
    public static String reason(KubernetesClientException e) {
        String said = e.getStatus() == null ? null : e.getStatus().getMessage();
        return requireNonNullElse(said, requireNonNullElse(e.getMessage(), e.toString()));
    }
}
