package dev.highlander.guard.internal.witness;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The way to witnesses. */
public interface Network {
    /**
     * Asks several witnesses at once.
     *
     * @return the authentic responses that arrived in time, without waiting for more once they are {@link Question#enough}
     * @throws IOException if nothing could be sent
     */
    Map<Witness, Boolean> ask(List<Witness> witnesses, Question question, Duration timeout) throws IOException;

    /** Those that have agreed. */
    static Set<Witness> agreeing(Map<Witness, Boolean> responses) {
        return responses.entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * The part of a {@link Request} that is the same for all witnesses.
     *
     * @param enough whether it suffices that these have agreed
     * @param proof of a release
     */
    record Question(Request.Kind kind, String lease, String key, long version, long sentAt,
            Predicate<Set<Witness>> enough, Optional<String> proof) {
        /** One that is no release. */
        public Question(Request.Kind kind, String lease, String key, long version, long sentAt,
                Predicate<Set<Witness>> enough) {
            this(kind, lease, key, version, sentAt, enough, Optional.empty());
        }

        /** One for which every response counts. */
        public Question(Request.Kind kind, String lease, String key, long version, long sentAt) {
            this(kind, lease, key, version, sentAt, _ -> false);
        }

        /** The request to one of them. */
        public Request to(Witness witness) {
            return new Request(kind, lease, key, witness.place(), proof.orElse(witness.id()), version, sentAt);
        }

        @Override
        public String toString() {
            return kind + " " + lease + " version=" + version;
        }
    }
}
