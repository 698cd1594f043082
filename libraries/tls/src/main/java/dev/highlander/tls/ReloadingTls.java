package dev.highlander.tls;

import java.io.IOException;
import java.nio.file.Path;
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
    private final Duration checkInterval;
    private final LongSupplier nanos;
    // Guarded by this: all of them.
    private final ReloadingFiles<TlsMaterial> files;
    private Version current;
    private Version previous;
    private long checkedAt;

    /** One reading of the files. A handshake finds it again by its alias. */
    record Version(long number, TlsMaterial material) {
        String alias() {
            return Long.toString(number);
        }
    }

    /**
     * Reads the files.
     *
     * @param checkInterval the least time between two checks for a change
     * @param nanos a monotonic clock
     * @throws IOException if a file is missing or damaged; the message names it
     */
    public ReloadingTls(Path certificate, Path key, Optional<Path> authorities, Duration checkInterval,
            LongSupplier nanos, ReloadingFiles.Listener<TlsMaterial> listener) throws IOException {
        List<Path> paths = new ArrayList<>(List.of(certificate, key));
        authorities.ifPresent(paths::add);
        this.checkInterval = checkInterval;
        this.nanos = nanos;
        this.files = new ReloadingFiles<>(paths, () -> TlsMaterial.read(certificate, key, authorities), listener);
        this.current = new Version(0, files.content());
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
            if (files.refresh() && !files.content().equals(current.material())) {
                previous = current;
                current = new Version(current.number() + 1, files.content());
            }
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
}
