package dev.highlander.release;

import dev.highlander.workloads.guard.storage.StorageDriver;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import java.util.List;
import java.util.Map;

/** The table of the catalogue of storage drivers. */
final class DriverReference {
    private DriverReference() {}

    static Markdown page() {
        return new Markdown().table(List.of("storage", "driver", "class", "detach and attach", "always unfenced with",
                "second node", "note", "evidence and source"),
                StorageDriver.CATALOGUE.stream().map(DriverReference::row).toList());
    }

    private static List<String> row(StorageDriver driver) {
        return List.of(driver.storage(), Markdown.code(driver.name()),
                VolumeClassifier.DEFAULT.fences(driver.name()) ? "exclusive" : "unfenced",
                driver.most().isZero()
                        ? "no figure"
                        : driver.least().toSeconds() + " to " + driver.most().toSeconds() + " s",
                rules(driver.unfencedIf()),
                secondNode(driver), driver.note(), driver.evidence() + ": " + Markdown.code(driver.source()));
    }

    private static String secondNode(StorageDriver driver) {
        if (!driver.refusesSecond()) {
            return "not known to be refused";
        }
        return driver.attachesTwiceIf().isEmpty()
                ? "refused"
                : "refused, except with " + rules(driver.attachesTwiceIf());
    }

    private static String rules(Map<String, String> byAttribute) {
        return Markdown
                .codes(byAttribute.entrySet().stream().map(rule -> rule.getKey() + "=" + rule.getValue()).toList());
    }
}
