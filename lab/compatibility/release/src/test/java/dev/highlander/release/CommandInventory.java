package dev.highlander.release;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.Main;
import dev.highlander.image.ImageCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Lists the commands with their flags and parameters, as picocli knows them. */
final class CommandInventory {
    private CommandInventory() {}

    static Inventory take() {
        Inventory inventory = new Inventory();
        addCommand(inventory, "highlander", Main.commandLine().getCommandSpec());
        addCommand(inventory, "highlander image", new CommandLine(ImageCommand.class).getCommandSpec());
        return inventory;
    }

    private static void addCommand(Inventory inventory, String name, CommandSpec command) {
        ArrayNode required = Inventory.JSON.createArrayNode();
        for (OptionSpec option : command.options()) {
            Stream.of(option.names()).forEach(flag -> describe(inventory.add(name + " " + flag), option));
            if (option.required()) {
                required.add(option.longestName());
            }
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String position = "<" + parameter.index().min() + ">";
            describe(inventory.add(name + " " + position), parameter);
            if (parameter.required()) {
                required.add(position);
            }
        }
        inventory.add(name).set("required", required);
        command.subcommands().forEach((word, sub) -> addCommand(inventory, name + " " + word, sub.getCommandSpec()));
    }

    private static void describe(ObjectNode attributes, ArgSpec argument) {
        attributes.put("minItems", argument.arity().min());
        if (!argument.arity().isVariable()) {
            attributes.put("maxItems", argument.arity().max());
        }
        if (argument.splitRegex() != null && !argument.splitRegex().isEmpty()) {
            attributes.put("split", argument.splitRegex());
        }
        Object byDefault = argument.defaultValue() != null ? argument.defaultValue() : argument.initialValue();
        if (byDefault != null && !argument.required() && !Set.of("", "[]").contains(byDefault.toString())) {
            attributes.put("default", portable(byDefault.toString()));
        }
        Object[] choices = argument.auxiliaryTypes()[0].getEnumConstants();
        if (choices != null) {
            ArrayNode values = attributes.putArray("enum");
            Stream.of(choices).forEach(choice -> values.add(choice.toString().toLowerCase(Locale.ROOT)));
        }
    }

    /** Without the home directory and the tag of Highlander's own image, which differ between users and versions. */
    private static String portable(String value) {
        // HomeDirectory chooses between these two, but this class also runs on releases that do not have it.
        String account = System.getProperty("user.home");
        for (String home : List.of(System.getenv().getOrDefault("HOME", account), account)) {
            String prefix = Path.of(home) + "/.";
            if (value.startsWith(prefix)) {
                return "~/." + value.substring(prefix.length());
            }
        }
        return value.replaceFirst("^k8-highlander:.*", "k8-highlander:VERSION");
    }
}
