package dev.highlander.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate, its key and the trusted CAs, reloaded when their files change, as when cert-manager renews a mounted
 * Secret.
 *
 * <p>The files are checked during handshakes, without a background thread. While they are unreadable, or the key does
 * not match the certificate, the last valid ones stay in use.
 */
public final class ReloadingTls {
    private final Path certificate;
    private final Path key;
    private final Optional<Path> authorities;
    private final Duration checkInterval;
    private final LongSupplier nanos;
    private final Listener listener;
    // Guarded by this: all of them.
    private Version current;
    private Version previous;
    private List<FileState> loaded;
    private long checkedAt;
    private @Nullable String lastFailure;

    /** Receives the outcome of each reload. */
    public interface Listener {
        /** Called when changed files have been loaded and are in use. */
        void reloaded(TlsMaterial material);

        /** Called when the files cannot be loaded, once for each distinct reason. {@code kept} stays in use. */
        void failed(TlsMaterial kept, IOException reason);
    }

    /** One reading of the files. A handshake finds it again by its alias. */
    record Version(long number, TlsMaterial material) {
        String alias() {
            return Long.toString(number);
        }
    }

    private record FileState(FileTime modified, long size, @Nullable Object identity) {}

    /**
     * Reads the files.
     *
     * @param checkInterval the least time between two checks for a change
     * @param nanos a monotonic clock
     * @throws IOException if a file is missing or damaged; the message names it
     */
    public ReloadingTls(Path certificate, Path key, Optional<Path> authorities, Duration checkInterval,
            LongSupplier nanos, Listener listener) throws IOException {
        this.certificate = certificate;
        this.key = key;
        this.authorities = authorities;
        this.checkInterval = checkInterval;
        this.nanos = nanos;
        this.listener = listener;
        this.loaded = fileStates();
        this.current = new Version(0, TlsMaterial.read(certificate, key, authorities));
        this.previous = current;
        this.checkedAt = nanos.getAsLong();
    }

    /** Returns the contents of the files, which are at most one check interval old. */
    public TlsMaterial material() {
        return newest().material();
    }

    /** Returns a key manager that presents the newest certificate, as a server or as a client. */
    public X509ExtendedKeyManager keyManager() {
        return new ReloadingKeyManager(this);
    }

    synchronized Version newest() {
        long now = nanos.getAsLong();
        if (now - checkedAt >= checkInterval.toNanos()) {
            checkedAt = now;
            reloadIfChanged();
        }
        return current;
    }

    /** One of the last two versions; null if the alias names neither. */
    synchronized @Nullable TlsMaterial named(String alias) {
        if (current.alias().equals(alias)) {
            return current.material();
        }
        return previous.alias().equals(alias) ? previous.material() : null;
    }

    private synchronized void reloadIfChanged() {
        try {
            // Before the content, so that a write during the reading shows at the next check.
            List<FileState> now = fileStates();
            if (!now.equals(loaded)) {
                Version next = new Version(current.number() + 1, TlsMaterial.read(certificate, key, authorities));
                previous = current;
                current = next;
                loaded = now;
                listener.reloaded(next.material());
            }
            lastFailure = null;
        } catch (IOException e) {
            if (!e.toString().equals(lastFailure)) {
                lastFailure = e.toString();
                listener.failed(current.material(), e);
            }
        }
    }

    private List<FileState> fileStates() throws IOException {
        List<FileState> states = new ArrayList<>(List.of(state(certificate), state(key)));
        if (authorities.isPresent()) {
            states.add(state(authorities.get()));
        }
        return states;
    }

    /** Follows symbolic links, because Kubernetes replaces a Secret by exchanging one. */
    private static FileState state(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileState(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    }
}
