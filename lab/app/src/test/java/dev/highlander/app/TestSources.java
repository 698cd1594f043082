package dev.highlander.app;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds tests that no tier would run. It reads sources, because most modules are compiled after this one, and relies on their format. */
final class TestSources {
    private static final Set<String> TAGS = Set.of("integration", "long", "conformance");
    private static final Pattern TAG = Pattern.compile("(?m)^ *@(?:[\\w.]+\\.)?Tag\\(\"(.*?)\"\\)");
    private static final Pattern TEST = Pattern.compile(
            "(?m)^    @(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|Nested|Property|Example)\\b");
    private static final Pattern DECLARATION = Pattern
            .compile("(?m)^(?:public |final )*(abstract class|interface|class) (\\w+)([^{]*)\\{");
    private static final Pattern NESTED_SUPERTYPE = Pattern.compile("@Nested\\s+class \\w+ extends (\\w+)");
    private static final Pattern TEXT_BLOCK = Pattern.compile("(?s)\"\"\".*?\"\"\"");

    private record Type(String name, boolean concrete, List<String> supertypes, boolean declaresTests) {}

    private final List<Type> types = new ArrayList<>();
    private final Set<String> extended = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    TestSources(List<String> sources) {
        sources.forEach(source -> read(TEXT_BLOCK.matcher(source).replaceAll("")));
        for (Type type : types) {
            if (type.concrete && hasTests(type) && !type.name.endsWith("Test")) {
                problems.add(type.name + " has tests, but its name does not end in Test");
            }
            if (!type.concrete && type.declaresTests && !extended.contains(type.name)) {
                problems.add(type.name + " has tests, but no class extends it");
            }
        }
    }

    long testClasses() {
        return types.stream().filter(type -> type.concrete && hasTests(type)).count();
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    private void read(String source) {
        Matcher declaration = DECLARATION.matcher(source);
        if (!declaration.find()) {
            return;
        }
        String name = declaration.group(2);
        List<String> supertypes = List.of(declaration.group(3).split("\\W+", -1));
        types.add(new Type(name, declaration.group(1).equals("class"), supertypes, TEST.matcher(source).find()));
        extended.addAll(supertypes);
        NESTED_SUPERTYPE.matcher(source).results().forEach(nested -> extended.add(nested.group(1)));
        TAG.matcher(source).results().map(tag -> tag.group(1)).filter(tag -> !TAGS.contains(tag))
                .forEach(tag -> problems.add(name + " has the tag \"" + tag + "\"; expected integration or long"));
    }

    private boolean hasTests(Type type) {
        return type.declaresTests || types.stream()
                .anyMatch(other -> !other.name.equals(type.name) && type.supertypes.contains(other.name)
                        && hasTests(other));
    }
}
