package dev.highlander.workloads.injected.manifest;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ConfigMapVolumeSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A file that a container mounts from a ConfigMap, such as a chart's start script. */
record ConfigMapFile(String configMap, String key) {
    /** The files whose absolute paths are in a container's command line, also inside the script of {@code sh -c}. */
    static List<ConfigMapFile> namedBy(Container container, PodSpec pod) {
        List<String> paths = Stream.concat(container.getCommand().stream(), container.getArgs().stream())
                .flatMap(word -> Stream.of(word.split("[\\s;&\"']+", -1))).filter(word -> word.startsWith("/"))
                .toList();
        List<ConfigMapFile> files = new ArrayList<>();
        for (VolumeMount mount : container.getVolumeMounts()) {
            for (Volume volume : pod.getVolumes()) {
                ConfigMapVolumeSource source = volume.getConfigMap();
                if (source != null && source.getName() != null && Objects.equals(volume.getName(), mount.getName())) {
                    paths.forEach(path -> at(path, mount, source).ifPresent(files::add));
                }
            }
        }
        return files;
    }

    /** Empty if the ConfigMap is not among the objects. */
    String contentIn(List<ManifestObject> objects) {
        return objects.stream().filter(object -> object.is("ConfigMap") && object.name().equals(configMap))
                .map(object -> object.tree().path("data").path(key).asText("")).findFirst().orElse("");
    }

    private static Optional<ConfigMapFile> at(String path, VolumeMount mount, ConfigMapVolumeSource source) {
        String mountPath = String.valueOf(mount.getMountPath()).replaceFirst("/$", "");
        if (!(path + "/").startsWith(mountPath + "/")) {
            return Optional.empty();
        }
        String inVolume = (requireNonNullElse(mount.getSubPath(), "") + path.substring(mountPath.length()))
                .replaceFirst("^/", "");
        if (source.getItems().isEmpty()) {
            return Optional.of(new ConfigMapFile(source.getName(), inVolume));
        }
        return source.getItems().stream().filter(item -> inVolume.equals(item.getPath())).findFirst()
                .map(item -> new ConfigMapFile(source.getName(), item.getKey()));
    }
}
