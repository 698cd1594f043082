package dev.highlander.workloads.clusters;

import java.util.Map;

/**
 * What the controllers of one cluster tell each other through it, when the store does not answer one of them: who is cut off asks, who is not
 * renews the cluster's right and answers after that. So an answer proves a renewal that is younger than its question, whatever the clocks say.
 */
public interface Neighbours {
    /** The newest question of each controller that has not been answered, by its id. */
    Map<String, String> open();

    /** Puts a question, in place of the last one. */
    void ask(String controller, String question);

    /** Answers a question. */
    void answer(String controller, String question);

    /** Whether a question has been answered. */
    boolean answered(String controller, String question);

    /** None: for policies that need no proof. */
    Neighbours NONE = new Neighbours() {
        @Override
        public Map<String, String> open() {
            return Map.of();
        }

        @Override
        public void ask(String controller, String question) {}

        @Override
        public void answer(String controller, String question) {}

        @Override
        public boolean answered(String controller, String question) {
            return false;
        }
    };
}
