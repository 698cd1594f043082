package dev.highlander.console.model;

import java.time.Instant;

/**
 * The configuration by which a controller works.
 *
 * @param file where it was read
 * @param loadedAt when the one was read that is followed now
 * @param refused what is wrong with a newer one, which is not followed; empty if there is none
 */
public record ConfigurationView(String file, Instant loadedAt, String refused) {}
