package dev.highlander.ownership.raft.tls;

import java.lang.reflect.Field;
import java.util.List;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.BouncyCastleUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops Ratis' Netty from loading Bouncy Castle. If that library is on the class path, Netty instantiates its provider
 * at the first connection, which loads hundreds of classes from a signed jar. That adds over a second to startup and
 * retains megabytes, although Raft uses only the JDK's TLS. Netty has no option for this, hence the reflection.
 */
final class NettyWithoutBouncyCastle {
    private static final Logger LOG = LoggerFactory.getLogger(NettyWithoutBouncyCastle.class);
    private static final List<String> REASONS = List.of("unavailabilityCauseBcProv", "unavailabilityCauseBcPkix",
            "unavailabilityCauseBcTls");

    private NettyWithoutBouncyCastle() {}

    /** Must be called before the first connection. Idempotent. */
    static void choose() {
        try {
            Throwable reason = new UnsupportedOperationException("disabled: Raft uses the JDK's TLS provider");
            for (String name : REASONS) {
                field(name).set(null, reason);
            }
            field("attemptedLoading").setBoolean(null, true);
        } catch (NoSuchFieldException | IllegalAccessException e) {
            // TLS still works, but startup is slower.
            LOG.warn("event=raft-netty-looks-for-bouncy-castle reason=\"{}\"", e.toString());
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = BouncyCastleUtil.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
