package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodFolders;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The directory layout of attempts: {@code pods/UID/containers/NAME/NUMBER/}. */
record PodDirectories(PodFolders folders) {
    PodDirectories(Path root) throws IOException {
        this(new PodFolders(root));
    }

    Path container(PodUid uid, String container) {
        return folders.pod(uid).resolve("containers").resolve(container);
    }

    AttemptDirectory attempt(Attempt attempt) {
        return new AttemptDirectory(attempt,
                container(attempt.pod(), attempt.container()).resolve(Integer.toString(attempt.number())));
    }

    /** Attempts of a pod by container, oldest first. */
    Map<String, List<AttemptDirectory>> attempts(PodUid uid) throws IOException {
        Map<String, List<AttemptDirectory>> found = new TreeMap<>();
        for (String container : PodFolders.names(folders.pod(uid).resolve("containers"))) {
            List<AttemptDirectory> attempts = new ArrayList<>();
            PodFolders.names(container(uid, container)).stream().filter(name -> name.matches("[0-9]+"))
                    .map(Integer::parseInt).sorted()
                    .forEach(number -> attempts.add(attempt(new Attempt(uid, container, number))));
            if (!attempts.isEmpty()) {
                found.put(container, attempts);
            }
        }
        return found;
    }
}
