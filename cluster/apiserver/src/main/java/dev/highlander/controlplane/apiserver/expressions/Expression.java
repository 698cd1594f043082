package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelVariableResolver;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A compiled CEL expression. Thread-safe.
 *
 * @param tree the checked syntax tree
 * @param program the program
 * @param usesOld whether it references {@code oldSelf}
 */
record Expression(CelAbstractSyntaxTree tree, CelRuntime.Program program, boolean usesOld) {
    private static final Pattern PLACE = Pattern.compile("^evaluation error(?: at <input>:\\d+)?: ");
    /** Translates cel-java's error messages to those of cel-go, which Kubernetes uses. */
    private static final Map<Pattern, String> GO_WORDING = Map.of(
            Pattern.compile("key '(.*)' is not present in map\\."), "no such key: $1",
            Pattern.compile("Index out of bounds: (.*)"), "index out of bounds: $1",
            Pattern.compile("long overflow"), "integer overflow",
            Pattern.compile("/ by zero"), "division by zero",
            Pattern.compile("No matching overload .*"), "no such overload");

    /** A CEL evaluation error. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        FailedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Evaluates the expression, and looks each variable up when it is needed.
     *
     * @throws FailedException on an error; the budget shows whether it was exhausted
     */
    Object evaluate(CelVariableResolver variables, CostBudget budget) throws FailedException {
        try {
            return program.trace(variables, budget);
        } catch (CelEvaluationException e) {
            throw new FailedException(words(e), e);
        } catch (StackOverflowError e) {
            throw new FailedException("the expression is nested too deeply", e);
        } catch (RuntimeException e) {
            // Library functions throw unchecked exceptions for invalid arguments.
            throw new FailedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the failing function's message, or else the runtime's message in cel-go's wording. */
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
