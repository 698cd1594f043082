package dev.highlander.release;

import java.nio.file.Path;
import java.util.Locale;

/** What has a snapshot. The main method runs on the classes of any version and writes its inventories. */
enum Surface {
    COMMANDS,
    ROUTES,
    METRICS,
    CONFIG,
    HELM,
    CRDS,
    FINGERPRINTS;

    String fileName() {
        return name().toLowerCase(Locale.ROOT) + ".txt";
    }

    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(System.getProperty("highlander.home"));
        for (Surface surface : values()) {
            Inventory inventory = switch (surface) {
                case COMMANDS -> CommandInventory.take();
                case ROUTES -> RouteInventory.take();
                case METRICS -> MetricInventory.take();
                case CONFIG -> ConfigInventory.take(home);
                case HELM -> SchemaInventory.ofChart(home.resolve("deploy/helm/k8-highlander"));
                case CRDS -> SchemaInventory.ofCrds(home.resolve("deploy/crds"));
                case FINGERPRINTS -> FingerprintInventory.take();
            };
            inventory.write(Path.of(arguments[0], surface.fileName()));
        }
    }
}
