package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.PullResponseItem;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.CachedImage;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.ImageState;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.ownership.internal.ExponentialBackoff;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls images, with one shared pull per image at a time. After a failure it backs off from 10 s, doubling to 5 min, as
 * the kubelet does.
 */
final class ImagePulls {
    private static final Logger log = LoggerFactory.getLogger(ImagePulls.class);
    private static final Duration FIRST_WAIT = Duration.ofSeconds(10);
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);
    /** An image reference: an optional registry, a name, and an optional tag and digest. */
    private static final Pattern REFERENCE = Pattern.compile(
            "([a-zA-Z0-9.-]+(:[0-9]+)?/)?[a-z0-9]+([._/-]+[a-z0-9]+)*(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?(@sha256:[0-9a-f]{64})?");

    private final DockerClient engine;
    private final Consumer<PodUid> changed;
    /** Guarded by this. */
    private final Map<String, Pull> pulls = new HashMap<>();

    ImagePulls(DockerClient engine, Consumer<PodUid> changed) {
        this.engine = engine;
        this.changed = changed;
    }

    /** One image's pull state. Guarded by the enclosing instance. */
    private static final class Pull {
        private final Set<Attempt> waiting = new HashSet<>();
        /** The attempts whose pull has succeeded but that have not polled since. */
        private final Set<Attempt> served = new HashSet<>();
        private boolean underway;
        private int failures;
        private @Nullable String failure;
        private boolean told;
        private long failedAt;
        private long took;
    }

    /** Implements {@link dev.highlander.controlplane.node.runtime.ContainerRuntime#image}. */
    ImageState state(Attempt attempt, Image image) {
        String name = image.reference();
        if (!REFERENCE.matcher(name).matches()) {
            return new ImageState.Missing("InvalidImageName", "Failed to apply default image tag \"" + name
                    + "\": couldn't parse image name \"" + name + "\": invalid reference format");
        }
        boolean here = image.policy() != Image.Policy.ALWAYS && isHere(name);
        synchronized (this) {
            Pull pull = pulls.computeIfAbsent(name, _ -> new Pull());
            if (pull.served.remove(attempt)) {
                return new ImageState.Ready("Successfully pulled image \"" + name + "\" in " + pull.took + "ms");
            }
            if (here) {
                return new ImageState.Ready("Container image \"" + name + "\" already present on machine");
            }
            if (image.policy() == Image.Policy.NEVER) {
                return new ImageState.Missing("ErrImageNeverPull",
                        "Container image \"" + name + "\" is not present with pull policy of Never");
            }
            pull.waiting.add(attempt);
            if (pull.underway) {
                return new ImageState.Underway(false);
            }
            if (pull.failure != null && System.nanoTime() - pull.failedAt < pause(pull.failures).toNanos()) {
                boolean news = !pull.told;
                pull.told = true;
                return news
                        ? new ImageState.Missing("ErrImagePull", pull.failure)
                        : new ImageState.Missing("ImagePullBackOff",
                                "Back-off pulling image \"" + name + "\": ErrImagePull: " + pull.failure);
            }
            pull.underway = true;
            Thread.ofVirtual().name("node-pull-" + name).start(() -> pull(image, pull));
            return new ImageState.Underway(true);
        }
    }

    /** Implements {@link dev.highlander.controlplane.node.runtime.ContainerRuntime#cachedImages}. */
    List<CachedImage> cached() throws IOException {
        try {
            return engine.listImagesCmd().exec().stream()
                    .map(image -> new CachedImage(names(image.getRepoDigests(), image.getRepoTags()), image.getSize()))
                    .filter(image -> !image.names().isEmpty()).toList();
        } catch (RuntimeException e) {
            throw new IOException("Docker cannot list its images: " + e.getMessage(), e);
        }
    }

    /** For a missing name, an engine returns null, an empty list or a placeholder, depending on its version. */
    private static List<String> names(String @Nullable [] digests, String @Nullable [] tags) {
        return Stream.of(digests, tags).filter(Objects::nonNull).flatMap(Stream::of)
                .filter(name -> !name.startsWith("<none>")).toList();
    }

    private static Duration pause(int failures) {
        return ExponentialBackoff.doubling(FIRST_WAIT, LONGEST_WAIT).delay(failures);
    }

    private boolean isHere(String name) {
        try {
            engine.inspectImageCmd(name).exec();
            return true;
        } catch (NotFoundException _) {
            return false;
        }
    }

    private void pull(Image image, Pull pull) {
        long began = System.nanoTime();
        String failure = fetch(image);
        Set<Attempt> waited;
        synchronized (this) {
            pull.underway = false;
            pull.failure = failure;
            pull.told = false;
            pull.failures = failure == null ? 0 : pull.failures + 1;
            pull.failedAt = System.nanoTime();
            pull.took = Duration.ofNanos(pull.failedAt - began).toMillis();
            waited = Set.copyOf(pull.waiting);
            pull.waiting.clear();
            if (failure == null) {
                pull.served.addAll(waited);
            }
        }
        log.info("image {} {}: ms={}", image.reference(), failure == null ? "pulled" : "not pulled: " + failure,
                pull.took);
        waited.forEach(attempt -> changed.accept(attempt.pod()));
    }

    /** Pulls an image. Returns the error, or null on success. */
    private @Nullable String fetch(Image image) {
        String name = image.reference();
        boolean tagged = name.lastIndexOf(':') > name.lastIndexOf('/') || name.contains("@");
        try (PullImageCmd command = engine.pullImageCmd(tagged ? name : name + ":latest")) {
            RegistryCredentials.of(name, image.credentials()).ifPresent(command::withAuthConfig);
            Progress progress = command.exec(new Progress());
            progress.awaitCompletion();
            return progress.failure;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return "interrupted";
        } catch (RuntimeException e) {
            return "failed to pull image \"" + name + "\": " + String.valueOf(e.getMessage()).strip();
        }
    }

    /** Captures an error from the pull's progress stream. */
    private static final class Progress extends ResultCallback.Adapter<PullResponseItem> {
        private volatile @Nullable String failure;

        @Override
        public void onNext(PullResponseItem item) {
            if (item.getErrorDetail() != null) {
                failure = item.getErrorDetail().getMessage();
            }
        }
    }

    /** Drops the state of a removed pod. */
    synchronized void forget(PodUid pod) {
        pulls.values().removeIf(pull -> {
            pull.waiting.removeIf(attempt -> attempt.pod().equals(pod));
            pull.served.removeIf(attempt -> attempt.pod().equals(pod));
            return !pull.underway && pull.failure == null && pull.waiting.isEmpty() && pull.served.isEmpty();
        });
    }
}
