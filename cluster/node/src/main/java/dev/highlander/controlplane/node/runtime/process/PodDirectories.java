package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodFolders;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory layout of attempts: {@code pods/UID/containers/NAME/NUMBER/}. */
final class PodDirectories {
    private static final Logger log = LoggerFactory.getLogger(PodDirectories.class);

    private final PodFolders folders;
    private final Path gate;
    private final UnsavedEndings unsaved = new UnsavedEndings();
    /** Discarded attempts whose directory could not be deleted yet. */
    private final Set<Attempt> discarded = ConcurrentHashMap.newKeySet();

    PodDirectories(Path root) throws IOException {
        this.folders = new PodFolders(root);
        this.gate = ProcessRuntime.gate(root);
    }

    PodFolders folders() {
        return folders;
    }

    Path gate() {
        return gate;
    }

    Path container(PodUid uid, String container) {
        return folders.pod(uid).resolve("containers").resolve(container);
    }

    AttemptDirectory attempt(Attempt attempt) {
        return new AttemptDirectory(attempt,
                container(attempt.pod(), attempt.container()).resolve(Integer.toString(attempt.number())), unsaved);
    }

    /** Attempts of a pod by container, oldest first. */
    Map<String, List<AttemptDirectory>> attempts(PodUid uid) throws IOException {
        Map<String, List<AttemptDirectory>> found = new TreeMap<>();
        for (String container : PodFolders.names(folders.pod(uid).resolve("containers"))) {
            List<AttemptDirectory> attempts = new ArrayList<>();
            PodFolders.names(container(uid, container)).stream().filter(name -> name.matches("[0-9]+"))
                    .map(Integer::parseInt).sorted()
                    .forEach(number -> attempts.add(attempt(new Attempt(uid, container, number))));
            attempts.removeIf(directory -> discarded.contains(directory.attempt()));
            if (!attempts.isEmpty()) {
                found.put(container, attempts);
            }
        }
        return found;
    }

    /** Deletes an attempt. It leaves {@link #attempts} even if the disk has become read-only. */
    void discard(Attempt attempt) {
        discarded.add(attempt);
        try {
            deleteIfDiscarded(attempt);
        } catch (IOException e) {
            log.warn("cannot delete the files of container {} yet: {}", attempt, e.toString());
        }
    }

    void deleteIfDiscarded(Attempt attempt) throws IOException {
        if (discarded.contains(attempt)) {
            unsaved.remove(attempt);
            FileTree.delete(attempt(attempt).path());
            discarded.remove(attempt);
        }
    }
}
