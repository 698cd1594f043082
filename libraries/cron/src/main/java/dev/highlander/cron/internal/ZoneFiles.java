package dev.highlander.cron.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A directory of time zone files. It reads a file again when an update of tzdata has replaced it. Thread-safe. */
final class ZoneFiles {
    private final Path directory;
    private final Consumer<String> warnings;
    private final Map<ZoneId, Cached> cache = new ConcurrentHashMap<>();

    private record Cached(long modified, ZoneRules rules) {}

    ZoneFiles(Path directory) {
        this(directory, text -> System.getLogger(ZoneFiles.class.getName()).log(System.Logger.Level.WARNING, text));
    }

    ZoneFiles(Path directory, Consumer<String> warnings) {
        this.directory = directory;
        this.warnings = warnings;
    }

    /** The rules of the zone's file, or Java's if there is no usable one. */
    ZoneRules rules(ZoneId zone) {
        if (zone instanceof ZoneOffset) {
            return zone.getRules();
        }
        Path file = directory.resolve(zone.getId());
        long modified = file.toFile().lastModified();
        Cached cached = cache.get(zone);
        if (cached == null || cached.modified() != modified) {
            cached = new Cached(modified, Files.exists(file) ? read(file, zone) : missing(file, zone));
            cache.put(zone, cached);
        }
        return cached.rules();
    }

    /** A machine without any zone files relies on Java's rules anyway. */
    private ZoneRules missing(Path file, ZoneId zone) {
        if (Files.isDirectory(directory) && !zone.getRules().isFixedOffset()) {
            warnings.accept(file + " does not exist, so Java's rules apply to that time zone, and they may be outdated;"
                    + " install tzdata-legacy for an old name such as US/Eastern, or use the zone's present name");
        }
        return zone.getRules();
    }

    private ZoneRules read(Path file, ZoneId zone) {
        try {
            return TzifParser.parse(Files.readAllBytes(file));
        } catch (IOException e) {
            warnings.accept(
                    "cannot use " + file + " (" + e + "), so Java's rules apply to that time zone; reinstall tzdata");
            return zone.getRules();
        }
    }
}
