package dev.highlander.image;

import java.nio.file.Path;
import java.util.Locale;

/** What an image contains. */
enum Edition {
    /** Controller, guard, shards and console, with a JVM that is tuned for little memory. */
    PRODUCT,
    /** Also the embedded cluster and the benchmarks, with a JVM that is tuned for throughput. */
    FULL;

    Path jars(Checkout checkout) {
        return this == PRODUCT ? checkout.productJars() : checkout.labJars();
    }

    /** The file with the JVM's options. */
    Path options(Checkout checkout) {
        return checkout.home().resolve("deploy/image/options").resolve(name().toLowerCase(Locale.ROOT));
    }
}
