package dev.highlander.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What was read from some files, read again when one of them changes. It has no thread: the caller decides when to
 * {@link #refresh} it. Not thread-safe.
 *
 * @param <T> the content
 */
public final class ReloadingFiles<T> {
    private final List<Path> files;
    private final Loader<T> loader;
    private final Listener<T> listener;
    private T content;
    private List<FileState> loaded;
    private @Nullable String lastFailure;

    /** Reads the files. */
    public interface Loader<T> {
        /** Returns their content, or throws if they cannot be used. */
        T load() throws IOException;
    }

    /** Receives the outcome of each reload. */
    public interface Listener<T> {
        /** Called when changed files have been loaded. */
        void reloaded(T content);

        /** Called when the files cannot be loaded, once for each distinct reason. {@code kept} stays the content. */
        void failed(T kept, IOException reason);
    }

    private record FileState(FileTime modified, long size, @Nullable Object identity) {}

    /** Reads the files, and throws if they cannot be used. */
    public ReloadingFiles(List<Path> files, Loader<T> loader, Listener<T> listener) throws IOException {
        this.files = List.copyOf(files);
        this.loader = loader;
        this.listener = listener;
        this.loaded = states(this.files);
        this.content = loader.load();
    }

    /** Returns the last content that could be loaded. */
    public T content() {
        return content;
    }

    /** Reloads the files if they have changed. Returns whether the {@link #content} is now theirs. */
    public boolean refresh() {
        try {
            // Before the content, so that a write during the reading shows at the next check.
            List<FileState> now = states(files);
            if (!now.equals(loaded)) {
                content = loader.load();
                loaded = now;
                listener.reloaded(content);
            }
            lastFailure = null;
            return true;
        } catch (IOException e) {
            if (!e.toString().equals(lastFailure)) {
                lastFailure = e.toString();
                listener.failed(content, e);
            }
            return false;
        }
    }

    /** Follows symbolic links, because Kubernetes replaces a Secret by exchanging one. */
    private static List<FileState> states(List<Path> files) throws IOException {
        List<FileState> states = new ArrayList<>();
        for (Path file : files) {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            states.add(new FileState(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey()));
        }
        return states;
    }
}
