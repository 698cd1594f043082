package dev.highlander.workloads.internal.label;

import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.WorkloadSettings;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.inject.LabelInjector;
import dev.highlander.workloads.internal.inject.ManifestException;
import dev.highlander.workloads.internal.inject.ManifestObject;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Reads from the registries what is not yet stored for a template. */
record Resolver(WorkloadSettings settings, ImageConfig.Source registries) {
    /** Below the timeout of the owners' webhook, so that the user learns which registry is slow. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /**
     * If a registry fails, an image that an earlier template had keeps its digest, with a warning.
     *
     * @throws ManifestException if an entry point stays unknown
     */
    Resolution resolve(ManifestObject owner, Resolutions stored, Consumer<String> warnings) {
        LabelInjector injector = new LabelInjector(owner);
        String hash = Resolution.hashOf(owner);
        Resolution known = stored.of(hash)
                .orElse(new Resolution(hash, settings.guardImage(), settings.guard().architectures(), Map.of(), false));
        Optional<String> architecture = ImageConfig.architecture(owner.podSpec())
                .or(() -> Optional.of(known.architectures()).filter(all -> all.size() == 1).map(List::getFirst));

        Map<String, ImageConfig> images = new HashMap<>(known.images());
        Map<Container, CompletableFuture<ImageConfig>> lookups = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>(images.keySet());
        for (Container container : injector.commandless()) {
            if (container.getImage() == null) {
                throw owner.error("container " + container.getName() + " has no image");
            }
            if (seen.add(container.getImage())) {
                lookups.put(container, lookUp(container.getImage(), architecture));
            }
        }
        lookups.forEach((container, lookup) -> {
            String image = container.getImage();
            try {
                images.put(image, lookup.join());
            } catch (CompletionException e) {
                images.put(image, stored.covering(List.of(image)).map(earlier -> earlier.images().get(image))
                        .orElseThrow(() -> injector.unknownEntrypoint(container, reason(e))));
                warnings.accept(image + " keeps its digest, because its registry cannot be asked: " + reason(e));
            }
        });
        return new Resolution(hash, known.agentImage(), known.architectures(), images, known.applied());
    }

    private CompletableFuture<ImageConfig> lookUp(String image, Optional<String> architecture) {
        CompletableFuture<ImageConfig> config = new CompletableFuture<>();
        Thread.ofVirtual().name("registry").start(() -> {
            try {
                config.complete(registries.read(image, architecture));
            } catch (IOException | RuntimeException e) {
                config.completeExceptionally(e);
            }
        });
        return config.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static String reason(CompletionException failure) {
        return switch (failure.getCause()) {
            case TimeoutException _ -> "no response within " + Spans.format(TIMEOUT);
            case IOException e -> String.valueOf(e.getMessage());
            case null, default -> String.valueOf(failure.getCause());
        };
    }
}
