package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelVariableResolver;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A compiled expression. For any number of threads.
 *
 * @param tree the checked syntax tree
 * @param program the program
 * @param usesOld whether it asks for what stood there before
 */
record Expression(CelAbstractSyntaxTree tree, CelRuntime.Program program, boolean usesOld) {
    private static final Pattern PLACE = Pattern.compile("^evaluation error(?: at <input>:\\d+)?: ");
    /** The messages of the Java library, each with that of Kubernetes' Go library. */
    private static final Map<Pattern, String> GO_WORDING = Map.of(
            Pattern.compile("key '(.*)' is not present in map\\."), "no such key: $1",
            Pattern.compile("Index out of bounds: (.*)"), "index out of bounds: $1",
            Pattern.compile("long overflow"), "integer overflow",
            Pattern.compile("/ by zero"), "division by zero",
            Pattern.compile("No matching overload .*"), "no such overload");

    /** An evaluation that has come to no value. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        FailedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * The value for these variables.
     *
     * @throws FailedException if there is none; the budget knows whether it is to blame
     */
    Object evaluate(Map<String, Object> variables, Budget budget) throws FailedException {
        return evaluate(name -> Optional.ofNullable(variables.get(name)), budget);
    }

    /** As {@link #evaluate(Map, Budget)}, with variables that are looked up when they are needed. */
    Object evaluate(CelVariableResolver variables, Budget budget) throws FailedException {
        try {
            return program.trace(variables, budget);
        } catch (CelEvaluationException e) {
            throw new FailedException(words(e), e);
        } catch (StackOverflowError e) {
            throw new FailedException("the expression is nested too deeply", e);
        } catch (RuntimeException e) {
            // Functions fail so for values that make no sense to them.
            throw new FailedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** What the function said that failed, or else what the library says. */
    private static String words(CelEvaluationException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause.getClass() == IllegalArgumentException.class && cause.getMessage() != null) {
                return cause.getMessage();
            }
        }
        String message = PLACE.matcher(String.valueOf(failure.getMessage())).replaceFirst("");
        for (Map.Entry<Pattern, String> wording : GO_WORDING.entrySet()) {
            Matcher matcher = wording.getKey().matcher(message);
            if (matcher.matches()) {
                return matcher.replaceFirst(wording.getValue());
            }
        }
        return message;
    }
}
