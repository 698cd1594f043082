package dev.highlander.app.guard;

import dev.highlander.app.cli.UserError;
import dev.highlander.io.Hashes;
import dev.highlander.ownership.LeaseName;
import dev.highlander.workloads.guard.pod.GuardSettings;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The name of a lock, and of its lease in each store. It has no colon, so it cannot collide with the store's {@code
 * NAME:epoch} of another lock.
 */
record LockName(String value) {
    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,199}");
    private static final Pattern DNS_NAME = Pattern.compile("[a-z0-9]+([-.][a-z0-9]+)*");
    private static final int HASH_BYTES = 16;

    LockName {
        if (!VALID.matcher(value).matches()) {
            throw new UserError("NAME: found `" + value + "`, expected up to 200 letters, digits, underscores, dots and"
                    + " dashes, with no dot or dash first");
        }
    }

    LeaseName inStore(String tenant) {
        return LeaseName.of("highlander-lock:" + tenant + ":" + value);
    }

    /** The name of the Lease object. A name that Kubernetes would refuse gets a hash, under a prefix that no other name has. */
    String inKubernetes() {
        if (DNS_NAME.matcher(value).matches()) {
            return GuardSettings.name("lock", value);
        }
        String readable = value.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
        return "guard.lock-" + readable + "-" + Hashes.shortSha256(value, HASH_BYTES);
    }
}
