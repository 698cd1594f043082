package dev.highlander.ownership.raft.state;

import dev.highlander.ownership.LeaseAnswer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Command}. */
public sealed interface Reply {
    /**
     * The result of a batch of lease requests.
     *
     * @param answers one response for each request, in order
     */
    record Leases(List<LeaseAnswer> answers) implements Reply {
        public Leases {
            answers = List.copyOf(answers);
        }
    }

    /**
     * The result of a map write.
     *
     * @param done whether the precondition held and the write was applied
     * @param present the current entry; null if there is none
     */
    record Wrote(boolean done, @Nullable MapEntry present) implements Reply {}
}
