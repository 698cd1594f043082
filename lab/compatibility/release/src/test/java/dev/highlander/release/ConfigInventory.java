package dev.highlander.release;

import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.Setting;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the config keys, the values that an empty config yields, and the environment variables. */
final class ConfigInventory {
    private static final Pattern VARIABLE = Pattern.compile("HIGHLANDER(_[A-Z]+)+");

    private ConfigInventory() {}

    static Inventory take(Path home) throws IOException, InvalidConfigException, ReflectiveOperationException {
        Inventory inventory = new Inventory();
        for (Setting setting : Setting.values()) {
            inventory.add("variable " + setting.variable());
            if (!setting.key().isEmpty()) {
                inventory.add("key " + setting.key()).put("variable", setting.variable());
            }
            if (!setting.flag().isEmpty()) {
                inventory.add("flag " + setting.flag()).put("variable", setting.variable());
            }
        }
        addValues(inventory, "effective ", ConfigReader.read("empty.yaml", "workloads: {}",
                new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host")).config());
        // Clients, workers and the launcher read variables that are no settings. Those are found by name in the code.
        addVariables(inventory, home.resolve("highlander"));
        for (Path entry : Build.productClasses()) {
            if (Files.isDirectory(entry)) {
                addVariables(inventory, entry);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                    addVariables(inventory, jar.getPath("/"));
                }
            }
        }
        return inventory;
    }

    private static void addValues(Inventory inventory, String path, Object value) throws ReflectiveOperationException {
        if (!(value instanceof Record)) {
            inventory.add(path).put("default", String.valueOf(value));
            return;
        }
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            addValues(inventory, path + "." + component.getName(), component.getAccessor().invoke(value));
        }
    }

    private static void addVariables(Inventory inventory, Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                VARIABLE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results()
                        .forEach(name -> inventory.add("variable " + name.group()));
            }
        }
    }
}
