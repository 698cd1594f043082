package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives containers without a command their image's entry point: from an annotation, from {@code --entrypoint}, or else from the registry.
 *
 * <p>A value of {@code --entrypoint} is a word or a JSON list of words. It may begin with {@code KEY=}, where the key is {@code OBJECT/CONTAINER}, a
 * container, an image, or an image without its tag.
 */
final class Entrypoints {
    private final Map<String, List<String>> byKey = new HashMap<>();
    private final List<String> general = new ArrayList<>();
    private final Map<String, ImageConfig> read = new HashMap<>();
    private final InjectOptions options;
    private final ImageConfig.Source registries;
    private final boolean pinned;
    private final Consumer<String> warnings;

    /** Unless {@code pinned}, an image whose entry point is read stays as it is, and gets a warning. */
    Entrypoints(InjectOptions options, List<ManifestObject> workloads, ImageConfig.Source registries, boolean pinned,
            Consumer<String> warnings) {
        this.pinned = pinned;
        this.warnings = warnings;
        this.options = options;
        this.registries = registries;
        Set<String> keys = workloads.stream()
                .flatMap(object -> Stream.of("/spec/containers", "/spec/initContainers")
                        .flatMap(list -> object.tree().at(object.template() + list).valueStream())
                        .flatMap(each -> keys(object, each.path("name").asText(), each.path("image").asText())))
                .collect(Collectors.toSet());
        for (String value : options.entrypoint()) {
            String key = value.substring(0, Math.max(0, value.indexOf('=')));
            if (!key.isEmpty() && keys.contains(key)) {
                byKey.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(parse(value.substring(key.length() + 1)));
            } else if (!key.isEmpty() && general.isEmpty() && !value.startsWith("[")) {
                throw new ManifestException("--entrypoint: the manifest has no container or image `" + key + "`");
            } else {
                general.addAll(parse(value));
            }
        }
    }

    /** One word, or those of a JSON list; empty if it is a malformed list. */
    static Optional<List<String>> words(String text) {
        if (!text.startsWith("[")) {
            return Optional.of(List.of(text));
        }
        try {
            JsonNode list = ManifestObject.JSON.readTree(text);
            return Optional.of(list.valueStream().map(JsonNode::asText).toList())
                    .filter(words -> !words.isEmpty() && list.valueStream().allMatch(JsonNode::isTextual));
        } catch (JsonProcessingException _) {
            return Optional.empty();
        }
    }

    /** The image to which an entry point without a key would go. */
    Optional<String> takerOfGeneral(ManifestObject object, Container main) {
        return Optional.ofNullable(main.getImage())
                .filter(_ -> !general.isEmpty() && main.getCommand().isEmpty() && given(object, main).isEmpty());
    }

    /** Sets the command of a main container that has none. */
    void complete(ManifestObject object, PodSpec pod, Container main) {
        if (!main.getCommand().isEmpty()) {
            return;
        }
        Optional<List<String>> words = given(object, main).or(() -> Optional.of(general).filter(all -> !all.isEmpty()));
        if (words.isPresent()) {
            main.setCommand(words.get());
        } else {
            ImageConfig config = readProgram(object, pod, main, "");
            apply(object, main, config::applyTo);
        }
    }

    /** The same for another container that is not passive. */
    void completeOther(ManifestObject object, PodSpec pod, Container container) {
        if (container.getCommand().isEmpty()) {
            byKey(object, container).ifPresent(container::setCommand);
        }
        if (container.getCommand().isEmpty()) {
            ImageConfig config = readProgram(object, pod, container, ". If container " + container.getName()
                    + " may run twice, name it in the annotation " + Annotations.PREFIX + "passive");
            apply(object, container, config::applyToSidecar);
        }
    }

    /** Fails unless the image tells what the container runs, because it could not be guarded. */
    private ImageConfig readProgram(ManifestObject object, PodSpec pod, Container container, String otherRemedy) {
        String image = Objects.requireNonNullElse(container.getImage(), "");
        String field = pod.getContainers().contains(container)
                ? "containers[" + pod.getContainers().indexOf(container)
                : "initContainers[" + pod.getInitContainers().indexOf(container);
        String problem = ManifestObject.field(object.template()) + ".spec." + field + "].command: found nothing, and ";
        try {
            ImageConfig config = read(image, pod);
            if (!config.hasProgram(container)) {
                throw object.error(problem + "image `" + image + "` has no entry point; set a command" + otherRemedy);
            }
            return config;
        } catch (IOException e) {
            throw object.error(problem + "the entry point of image `" + image + "` cannot be read: " + e.getMessage()
                    + ". Or give it as --entrypoint '" + container.getName() + "=[\"WORD\", \"WORD\"]'" + otherRemedy);
        }
    }

    private void apply(ManifestObject object, Container container, Consumer<Container> config) {
        String image = container.getImage();
        config.accept(container);
        if (!pinned || !new Annotations(object).pinImage().orElse(true)) {
            container.setImage(image);
            warnings.accept(object + ": container " + container.getName() + " keeps the entry point of " + image
                    + " under every later tag; inject again when the image's ENTRYPOINT, CMD or STOPSIGNAL changes");
        }
    }

    private ImageConfig read(String image, PodSpec pod) throws IOException {
        Optional<String> architecture = ImageConfig.architecture(pod).or(options::architecture);
        String key = image + " " + architecture.orElse("");
        ImageConfig config = read.get(key);
        if (config == null) {
            config = registries.read(image, architecture);
            read.put(key, config);
        }
        return config;
    }

    private Optional<List<String>> given(ManifestObject object, Container main) {
        return new Annotations(object).entrypoint().or(() -> byKey(object, main));
    }

    private Optional<List<String>> byKey(ManifestObject object, Container container) {
        return keys(object, container.getName(), Objects.requireNonNullElse(container.getImage(), ""))
                .flatMap(key -> Stream.ofNullable(byKey.get(key))).findFirst();
    }

    /** The most specific first. */
    private static Stream<String> keys(ManifestObject object, String container, String image) {
        String tagged = image.replaceFirst("@.*", "");
        return Stream.of(object.name() + "/" + container, image, tagged, container,
                tagged.replaceFirst(":[^:/]*$", ""));
    }

    private static List<String> parse(String text) {
        // A word may begin with a bracket, as the shell's `[` does.
        return text.matches("(?s)\\[\\s*\".*")
                ? words(text).orElseThrow(() -> new ManifestException("--entrypoint: found `" + text
                        + "`, expected a JSON list such as [\"/entrypoint.sh\", \"serve\"]"))
                : List.of(text);
    }
}
