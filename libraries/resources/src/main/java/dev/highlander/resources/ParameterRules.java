package dev.highlander.resources;

import dev.highlander.resources.internal.ParameterValues;
import io.fabric8.kubernetes.api.model.Container;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Checks a cron job's {@code parameters} against the rest of its spec. */
final class ParameterRules {
    private static final Pattern SHELL = Pattern.compile("(.*/)?(a|ba|da|k|z)?sh");
    private static final Pattern COMMAND_OPTION = Pattern.compile("-[a-z]*c[a-z]*");

    private ParameterRules() {}

    static void check(CronJobSpec cron, HostProgramRules.Refusals refusals) {
        if (cron.parameters().isEmpty()) {
            return;
        }
        String problem = ParameterValues.problem(cron.parameters());
        if (problem != null) {
            refusals.refuse("parameters", String.join(", ", cron.parameters().keySet()), problem);
        }
        PodTemplate template = cron.template();
        Container main = template.mainContainer().orElseGet(Container::new);
        for (String name : cron.parameters().keySet()) {
            if (name.startsWith("HIGHLANDER_")) {
                refusals.refuse("parameters", name, "names that begin with HIGHLANDER_ are reserved; choose another");
            }
            if (template.env().containsKey(name) || main.getEnv().stream().anyMatch(it -> name.equals(it.getName()))) {
                refusals.refuse("parameters", name, "`env` has this variable too; remove it there");
            }
            if (shellCode(template, main).contains("$(" + name + ")")) {
                refusals.refuse("parameters", name, "`$(" + name + ")` pastes its value into shell code, which would"
                        + " run it; write `\"$" + name + "\"` instead");
            }
        }
    }

    /** The script, or the argument of a command such as {@code sh -c}; otherwise empty. */
    private static String shellCode(PodTemplate template, Container main) {
        if (template.script().isPresent()) {
            return String.join("\n", template.script().get().commands());
        }
        List<String> words = new ArrayList<>(template.command().isEmpty() ? main.getCommand() : template.command());
        words.addAll(template.args().isEmpty() ? main.getArgs() : template.args());
        boolean afterShell = false;
        for (int i = 0; i + 1 < words.size(); i++) {
            afterShell |= SHELL.matcher(words.get(i)).matches();
            if (afterShell && COMMAND_OPTION.matcher(words.get(i)).matches()) {
                return words.get(i + 1);
            }
        }
        return "";
    }
}
