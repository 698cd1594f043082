package dev.highlander.bench;

import dev.highlander.ownership.ElectorConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Validates command-line options, with the same error messages for all benchmarks. */
record Arguments(CommandSpec command) {
    private static final Duration LONGEST_TTL = Duration.ofMinutes(1);

    /** Creates a usage error. */
    ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /**
     * Validates and returns a numeric option.
     *
     * @throws ParameterException unless it is from {@code least} to {@code most}
     */
    int within(String option, int number, int least, int most) {
        if (number < least || number > most) {
            throw usageError(option + " " + number + ": expected " + least + " to " + most);
        }
        return number;
    }

    /** Returns an option from 1 to {@code most}, or the default if it was not given. */
    int count(String option, @Nullable Integer given, int byDefault, int most) {
        return within(option, given == null ? byDefault : given, 1, most);
    }

    /**
     * Converts a lease TTL given in seconds.
     *
     * @throws ParameterException unless it is from 0.5 to 60 seconds
     */
    Duration timeToLive(String option, double seconds) {
        Duration life = Duration.ofNanos((long) (seconds * 1e9));
        if (life.compareTo(ElectorConfig.SHORTEST_TTL) < 0 || life.compareTo(LONGEST_TTL) > 0) {
            throw usageError(option + " " + seconds + ": expected 0.5 to 60 seconds");
        }
        return life;
    }

    /**
     * Resolves the names in a list option, keeping their order.
     *
     * @param words the option's values; null selects all choices
     * @param id returns a choice's name
     * @throws ParameterException if a name is unknown
     */
    <T> List<T> choices(String option, @Nullable List<String> words, List<T> all, Function<T, String> id) {
        return words == null ? all : words.stream().map(word -> one(option, word, all, id)).toList();
    }

    private <T> T one(String option, String word, List<T> all, Function<T, String> id) {
        String plain = word.strip().toLowerCase(Locale.ROOT);
        return all.stream().filter(each -> id.apply(each).equals(plain)).findFirst()
                .orElseThrow(() -> usageError(option + " " + word + ": expected some of "
                        + all.stream().map(id).collect(Collectors.joining(", "))));
    }
}
