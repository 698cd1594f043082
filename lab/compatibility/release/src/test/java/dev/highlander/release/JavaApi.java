package dev.highlander.release;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The top-level types that are promised to programs. Each includes its nested types. */
final class JavaApi {
    static final String FILE = "docs/reference/java-api.txt";
    private static final Pattern TOP_LEVEL_TYPE = Pattern.compile("dev\\.highlander(\\.[a-z]\\w*)+\\.[A-Z]\\w*");

    private JavaApi() {}

    static Set<String> types() throws IOException {
        Set<String> types = new TreeSet<>();
        for (String line : Files.readAllLines(Build.current().home().resolve(FILE))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                types.add(line);
            }
        }
        return types;
    }

    /** Highlander's top-level types whose qualified names occur in a text. */
    static List<String> namedIn(String text) {
        return TOP_LEVEL_TYPE.matcher(text).results().map(MatchResult::group).toList();
    }

    /** The public types that a type's public and protected signatures name, apart from those in {@code internal}. */
    static SortedSet<String> namedBy(String type) throws ClassNotFoundException {
        SortedSet<String> named = new TreeSet<>();
        for (String name : namedIn(String.join("\n", signatures(load(type))))) {
            if (isAccessible(load(name).getModifiers()) && !name.contains(".internal.")) {
                named.add(name);
            }
        }
        return named;
    }

    private static List<String> signatures(Class<?> type) {
        List<String> signatures = new ArrayList<>();
        signatures.add(type.toGenericString());
        signatures.add(String.valueOf(type.getGenericSuperclass()));
        for (Type implemented : type.getGenericInterfaces()) {
            signatures.add(implemented.getTypeName());
        }
        for (Field field : type.getDeclaredFields()) {
            if (isAccessible(field.getModifiers())) {
                signatures.add(field.toGenericString());
            }
        }
        List<Executable> executables = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        executables.addAll(List.of(type.getDeclaredMethods()));
        for (Executable executable : executables) {
            if (isAccessible(executable.getModifiers())) {
                signatures.add(executable.toGenericString());
            }
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            if (isAccessible(nested.getModifiers())) {
                signatures.addAll(signatures(nested));
            }
        }
        return signatures;
    }

    private static boolean isAccessible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, JavaApi.class.getClassLoader());
    }
}
