package dev.highlander.workloads.injected.label;

import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Reads a template's images from their registries, within a time limit. */
record Resolver(WorkloadSettings settings, ImageConfig.Source registries) {
    /** Below the timeout of the owners' webhook, so that the user learns which registry is slow. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int PARALLEL_READS = 4;

    /** Decides what an image gets whose registry has failed. */
    interface Fallback {
        Optional<ImageConfig> after(String image, IOException failure);
    }

    /**
     * Reads these images of an owner. One that gets its fallback has a warning.
     *
     * @throws ManifestException if an entry point stays unknown
     */
    Map<String, ImageConfig> read(ManifestObject owner, Set<String> names, Fallback fallback,
            Consumer<String> warnings) {
        Optional<String> architecture = architectureOf(owner);
        int maxBytes = Resolutions.MAX_BYTES / Math.max(2, names.size());
        ExecutorService readers = Executors.newFixedThreadPool(PARALLEL_READS,
                Thread.ofVirtual().name("registry").factory());
        try {
            Map<String, CompletableFuture<ImageConfig>> lookups = new TreeMap<>();
            names.forEach(image -> lookups.put(image,
                    start(readers, () -> limited(registries.read(image, architecture), maxBytes))));
            Map<String, ImageConfig> images = new HashMap<>();
            lookups.forEach((image, lookup) -> {
                try {
                    images.put(image, await(lookup));
                } catch (IOException e) {
                    images.put(image, fallback.after(image, e).orElseThrow(() -> unknown(owner, image, e)));
                    warnings.accept(
                            image + " keeps its entry point and any pinned digest, because its registry cannot be asked: "
                                    + e.getMessage());
                }
            });
            return images;
        } finally {
            readers.shutdownNow();
        }
    }

    /** See {@link ImagePins#replacementOf}. */
    Optional<ImageConfig> replacementOf(ManifestObject owner, String image, ImageConfig pinned) throws IOException {
        ExecutorService reader = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("registry").factory());
        try {
            return await(
                    start(reader, () -> ImagePins.replacementOf(image, pinned, registries, architectureOf(owner))));
        } finally {
            reader.shutdownNow();
        }
    }

    private Optional<String> architectureOf(ManifestObject owner) {
        return ImageConfig.architecture(owner.podSpec())
                .or(() -> Optional.of(settings.guard().architectures()).filter(all -> all.size() == 1)
                        .map(List::getFirst));
    }

    private static ImageConfig limited(ImageConfig config, int maxBytes) throws IOException {
        int size = Resolutions.sizeOf(config);
        if (size > maxBytes) {
            throw new IOException(
                    "its ENTRYPOINT and CMD take " + size + " bytes, and at most " + maxBytes + " are stored");
        }
        return config;
    }

    private static <T> CompletableFuture<T> start(ExecutorService readers, Callable<T> read) {
        CompletableFuture<T> result = new CompletableFuture<>();
        readers.execute(() -> {
            try {
                result.complete(read.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static <T> T await(CompletableFuture<T> lookup) throws IOException {
        try {
            return lookup.join();
        } catch (CompletionException failure) {
            throw switch (failure.getCause()) {
                case TimeoutException e -> new IOException("no response within " + Spans.format(TIMEOUT), e);
                case IOException e -> e;
                case null, default -> new IOException(failure.getCause());
            };
        }
    }

    private static ManifestException unknown(ManifestObject owner, String image, IOException failure) {
        LabelInjector injector = new LabelInjector(owner);
        return injector.unknownEntrypoint(
                injector.commandless().stream().filter(container -> image.equals(container.getImage()))
                        .findFirst().orElseThrow(),
                String.valueOf(failure.getMessage()));
    }
}
