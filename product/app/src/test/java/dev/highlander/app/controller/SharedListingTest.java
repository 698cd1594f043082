package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedListingTest {
    private final AtomicLong millis = new AtomicLong();
    private final AtomicInteger listings = new AtomicInteger();

    @Test
    void aLongListIsReusedForFourTimesItsCost() {
        SharedListing<Integer> listing = listing(SharedListing.LONG);
        assertThat(listing.get()).startsWith(1);
        millis.addAndGet(399);
        assertThat(listing.get()).startsWith(1);
        millis.addAndGet(1);
        assertThat(listing.get()).startsWith(2);
    }

    @Test
    void aShortListIsAlwaysCurrent() {
        SharedListing<Integer> listing = listing(SharedListing.LONG - 1);
        assertThat(listing.get()).startsWith(1);
        assertThat(listing.get()).startsWith(2);
    }

    private SharedListing<Integer> listing(int size) {
        return new SharedListing<>(() -> {
            millis.addAndGet(100);
            return Collections.nCopies(size, listings.incrementAndGet());
        }, () -> Instant.ofEpochMilli(millis.get()));
    }
}
