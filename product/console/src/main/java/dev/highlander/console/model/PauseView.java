package dev.highlander.console.model;

import java.time.Instant;
import java.util.Optional;

/**
 * A pause that an operator has requested.
 *
 * @param since absent if it was not recorded
 * @param reason may be empty
 */
public record PauseView(Optional<Instant> since, String reason) {}
