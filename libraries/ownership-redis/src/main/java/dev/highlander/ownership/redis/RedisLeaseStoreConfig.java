package dev.highlander.ownership.redis;

import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.internal.FirstConnection;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslVerifyMode;
import io.lettuce.core.resource.ClientResources;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The connection and key settings of a {@link RedisLeaseStore}. Immutable; {@link #toString} shows no secret. The URI
 * has one of these forms:
 * <ul>
 * <li>{@code redis://[user:password@]host[:port][/database]}
 * <li>{@code redis-sentinel://[user:password@]host[:port][,host[:port]…][/database]#master}
 * <li>{@code redis-cluster://[user:password@]host[:port][,host[:port]…]}
 * </ul>
 *
 * <p>For TLS, use the scheme {@code rediss}, {@code rediss-sentinel} or {@code rediss-cluster}. A URI cannot name a
 * user without a password, because {@code password@} alone is the default user's password.
 */
public final class RedisLeaseStoreConfig {
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._:/-]{0,100}");
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private final RedisAddress address;
    private final @Nullable String sentinelUser;
    private final @Nullable String sentinelPassword;
    private final @Nullable Path trustedCertificates;
    private final @Nullable Path clientCertificate;
    private final @Nullable Path clientKey;
    private final @Nullable KeyManagerFactory keyManagers;
    private final @Nullable TrustManagerFactory trustManagers;
    private final @Nullable RedisCredentialsProvider credentialsProvider;
    private final @Nullable RedisCredentialsProvider sentinelCredentialsProvider;
    private final @Nullable ClientOptions clientOptions;
    private final @Nullable ClientResources clientResources;
    private final SslVerifyMode verifyMode;
    private final boolean restartWait;
    private final String keyPrefix;
    private final String clusterName;
    private final Duration commandTimeout;
    private final Duration connectTimeout;
    private final Duration loginTimeout;
    private final Duration gather;
    private final @Nullable Integer replicas;

    private RedisLeaseStoreConfig(Builder from) {
        address = from.address;
        sentinelUser = from.sentinelUser;
        sentinelPassword = from.sentinelPassword;
        trustedCertificates = from.trustedCertificates;
        clientCertificate = from.clientCertificate;
        clientKey = from.clientKey;
        keyManagers = from.keyManagers;
        trustManagers = from.trustManagers;
        credentialsProvider = from.credentialsProvider;
        sentinelCredentialsProvider = from.sentinelCredentialsProvider;
        clientOptions = from.clientOptions;
        clientResources = from.clientResources;
        verifyMode = from.verifyMode;
        restartWait = from.restartWait;
        keyPrefix = from.keyPrefix;
        clusterName = from.clusterName;
        commandTimeout = within("commandTimeout", from.commandTimeout, Duration.ofMillis(10));
        loginTimeout = from.loginTimeout;
        connectTimeout = within("connectTimeout", from.connectTimeout, Duration.ofMillis(10));
        gather = within("gather", from.gather, Duration.ZERO);
        replicas = from.replicas;
        if (!PREFIX.matcher(keyPrefix).matches()) {
            throw new IllegalArgumentException(
                    "keyPrefix: '" + keyPrefix + "', expected at most 100 letters, digits or '. _ : / -'");
        }
        if (replicas != null && (replicas < 0 || replicas > 100)) {
            throw new IllegalArgumentException("replicas: " + replicas + ", expected 0 to 100");
        }
        if (gather.compareTo(commandTimeout.dividedBy(4)) > 0) {
            throw new IllegalArgumentException("gather: " + gather + ", expected at most a quarter of commandTimeout, "
                    + commandTimeout);
        }
        if (!address.tls() && (trustedCertificates != null || clientCertificate != null || trustManagers != null)) {
            throw new IllegalArgumentException(
                    "redis: '" + address + "', expected rediss://… because certificates are given");
        }
    }

    /**
     * Returns the defaults for the Redis at a URI.
     *
     * @throws IllegalArgumentException if the URI is invalid; the message omits the password
     */
    public static RedisLeaseStoreConfig of(String uri) {
        return builder(uri).build();
    }

    /**
     * Returns a builder with the defaults for the Redis at a URI.
     *
     * @throws IllegalArgumentException if the URI is invalid; the message omits the password
     */
    public static Builder builder(String uri) {
        return new Builder(RedisAddress.parse(uri));
    }

    /**
     * Returns a builder from the controller's settings {@code redis.addr}, {@code redis.password} and {@code redis.db}.
     *
     * @param addr {@code host:port} or a URI; a URI's own password and database take precedence
     * @param password the password; empty if there is none
     * @param database the number of the database
     * @throws IllegalArgumentException if a setting is invalid; the message gives the field, its value and what was
     *     expected
     */
    public static Builder ofHighlander(String addr, String password, int database) {
        if (addr.contains("://")) {
            RedisAddress read = RedisAddress.parse(addr);
            return new Builder(read.password() == null && !password.isEmpty()
                    ? read.withCredentials(read.user(), password)
                    : read);
        }
        if (database < 0) {
            throw new IllegalArgumentException("redis.db: " + database + ", expected 0 or more");
        }
        RedisAddress read = RedisAddress.parse("redis://" + addr + "/" + database);
        return new Builder(password.isEmpty() ? read : read.withCredentials(null, password));
    }

    /** Returns the URI of the servers, without the password. */
    public String uri() {
        return address.toString();
    }

    RedisAddress address() {
        return address;
    }

    @Nullable
    String sentinelUser() {
        return sentinelUser;
    }

    @Nullable
    String sentinelPassword() {
        return sentinelPassword;
    }

    @Nullable
    Path trustedCertificates() {
        return trustedCertificates;
    }

    @Nullable
    Path clientCertificate() {
        return clientCertificate;
    }

    @Nullable
    Path clientKey() {
        return clientKey;
    }

    @Nullable
    KeyManagerFactory keyManagers() {
        return keyManagers;
    }

    @Nullable
    TrustManagerFactory trustManagers() {
        return trustManagers;
    }

    @Nullable
    RedisCredentialsProvider credentialsProvider() {
        return credentialsProvider;
    }

    @Nullable
    RedisCredentialsProvider sentinelCredentialsProvider() {
        return sentinelCredentialsProvider;
    }

    @Nullable
    ClientOptions clientOptions() {
        return clientOptions;
    }

    @Nullable
    ClientResources clientResources() {
        return clientResources;
    }

    SslVerifyMode verifyMode() {
        return verifyMode;
    }

    boolean restartWait() {
        return restartWait;
    }

    String keyPrefix() {
        return keyPrefix;
    }

    String clusterName() {
        return clusterName;
    }

    /** Returns the timeout of a command. */
    public Duration commandTimeout() {
        return commandTimeout;
    }

    Duration loginTimeout() {
        return loginTimeout;
    }

    Duration connectTimeout() {
        return connectTimeout;
    }

    Duration gather() {
        return gather;
    }

    /** Whether {@link Builder#replicas} was called. Otherwise the store counts the replicas. */
    boolean hasReplicas() {
        return replicas != null;
    }

    /** Returns the number that was given to {@link Builder#replicas}, or 0 if none was. */
    public int replicas() {
        return replicas == null ? 0 : replicas;
    }

    /**
     * Returns the pub/sub channel for releases: {@code <keyPrefix>highlander-leases@<database>}. It names the database,
     * because Redis shares channels among all of them.
     */
    public String channel() {
        return keyPrefix + "highlander-leases@" + address.database();
    }

    /** Describes the settings without secrets. */
    @Override
    public String toString() {
        return address + " keyPrefix='" + keyPrefix + "' clusterName='" + clusterName + "' commandTimeout="
                + commandTimeout + " connectTimeout=" + connectTimeout + " gather=" + gather + " replicas="
                + (replicas == null ? "half" : replicas);
    }

    private static Duration within(String field, Duration value, Duration least) {
        if (value.compareTo(least) < 0 || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(field + ": " + value + ", expected " + least + " to " + LONGEST);
        }
        return value;
    }

    /** Builds a {@link RedisLeaseStoreConfig}. Every setting has a default. */
    public static final class Builder {
        private RedisAddress address;
        private @Nullable String sentinelUser;
        private @Nullable String sentinelPassword;
        private @Nullable Path trustedCertificates;
        private @Nullable Path clientCertificate;
        private @Nullable Path clientKey;
        private @Nullable KeyManagerFactory keyManagers;
        private @Nullable TrustManagerFactory trustManagers;
        private @Nullable RedisCredentialsProvider credentialsProvider;
        private @Nullable RedisCredentialsProvider sentinelCredentialsProvider;
        private @Nullable ClientOptions clientOptions;
        private @Nullable ClientResources clientResources;
        private SslVerifyMode verifyMode = SslVerifyMode.FULL;
        private boolean restartWait = FailoverWait.restartWaitByDefault();
        private String keyPrefix = "";
        private String clusterName = "default";
        private Duration commandTimeout = Duration.ofSeconds(1);
        private Duration loginTimeout = FirstConnection.TIMEOUT;
        private Duration connectTimeout = Duration.ofSeconds(2);
        private Duration gather = Duration.ofMillis(5);
        private @Nullable Integer replicas;

        private Builder(RedisAddress address) {
            this.address = address;
        }

        /**
         * Sets the credentials for the data nodes.
         *
         * @param user the ACL user; null for the default one
         * @param password its password
         */
        public Builder credentials(@Nullable String user, String password) {
            address = address.withCredentials(user, password);
            return this;
        }

        /** Sets the ACL user for the data nodes. The password stays as it is. */
        public Builder user(String user) {
            return credentials(user, Objects.requireNonNullElse(address.password(), ""));
        }

        /**
         * Sets the credentials for the sentinels; none by default.
         *
         * @param user the ACL user; null for the default one
         * @param password its password
         */
        public Builder sentinelCredentials(@Nullable String user, String password) {
            sentinelUser = user;
            sentinelPassword = password;
            return this;
        }

        /** Sets the trusted CA certificates, as a PEM file; the JDK's trust store by default. */
        public Builder trustedCertificates(Path pem) {
            trustedCertificates = pem;
            return this;
        }

        /**
         * Sets the client certificate for mTLS.
         *
         * @param pem the certificate and its chain, a PEM file
         * @param key its private key in PKCS#8 without a password, a PEM file
         */
        public Builder clientCertificate(Path pem, Path key) {
            clientCertificate = pem;
            clientKey = key;
            return this;
        }

        /**
         * Sets the client certificate and trusted CAs, from initialised factories. PEM files that are also given take
         * precedence.
         */
        public Builder tls(KeyManagerFactory keys, TrustManagerFactory trust) {
            keyManagers = keys;
            trustManagers = trust;
            return this;
        }

        /** Sets whether a server's certificate must name its host; true by default. It must be trusted in any case. */
        public Builder verifyHostName(boolean value) {
            return verifyMode(value ? SslVerifyMode.FULL : SslVerifyMode.CA);
        }

        /** Sets how much of a server's certificate is verified; everything by default. */
        public Builder verifyMode(SslVerifyMode value) {
            verifyMode = value;
            return this;
        }

        /**
         * Supplies the login for the data nodes, such as a short-lived token, in place of a fixed password. It is asked
         * for each new connection. If it streams credentials, open connections log in again with each.
         */
        public Builder credentialsProvider(RedisCredentialsProvider value) {
            credentialsProvider = value;
            return this;
        }

        /** Like {@link #credentialsProvider}, for the sentinels. */
        public Builder sentinelCredentialsProvider(RedisCredentialsProvider value) {
            sentinelCredentialsProvider = value;
            return this;
        }

        /**
         * Copies the TLS options and the protocol version of the application's Lettuce client. Certificates set here
         * take precedence.
         */
        public Builder clientOptions(ClientOptions value) {
            clientOptions = value;
            return this;
        }

        /**
         * Copies the address resolvers and the Netty customizer of the application's Lettuce client. The store keeps
         * its own threads.
         */
        public Builder clientResources(ClientResources value) {
            clientResources = value;
            return this;
        }

        /** See {@link dev.highlander.ownership.Highlander.Builder#restartWait}, which has the same default. */
        public Builder restartWait(boolean value) {
            restartWait = value;
            return this;
        }

        /**
         * Sets the prefix of every key and of the channel. It is empty by default, so that the Go controller finds the
         * same keys.
         */
        public Builder keyPrefix(String value) {
            keyPrefix = value;
            return this;
        }

        /** Sets the {@code clusterName} in a lease's value; {@code default} by default. */
        public Builder clusterName(String value) {
            clusterName = value;
            return this;
        }

        /**
         * Sets the timeout of a command: 10 ms to a minute, 1 s by default. Keep it well under a third of the shortest
         * TTL, so that a failed renewal can be retried. A connection that is silent for twice as long is replaced.
         */
        public Builder commandTimeout(Duration value) {
            commandTimeout = value;
            return this;
        }

        /** Sets the connect timeout: 10 ms to a minute. By default it is 2 s for the socket, and 4 s with the login. */
        public Builder connectTimeout(Duration value) {
            connectTimeout = value;
            loginTimeout = value;
            return this;
        }

        /**
         * Sets how long a renewal may wait to be batched with others: 0 to a quarter of the command timeout, 5 ms by
         * default. Other requests wait only while many are in flight.
         */
        public Builder batchWindow(Duration value) {
            gather = value;
            return this;
        }

        /**
         * Sets how many replicas must have a grant, renewal, release or advance before it is answered (Redis'
         * {@code WAIT}): 0 to 100. If there are fewer after half of the command's timeout, the request fails, although
         * it may have been executed.
         *
         * <p>By default, all of these but a release wait for half, rounded up, of the replicas that have been seen in sync
         * with the primary. With fewer, a primary that is cut off goes on granting beside its successor, so set 0 only if
         * a fence checks every write.
         */
        public Builder replicas(int value) {
            replicas = value;
            return this;
        }

        /**
         * Validates and builds the configuration.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message gives the field, its value and what was
         *     expected
         */
        public RedisLeaseStoreConfig build() {
            return new RedisLeaseStoreConfig(this);
        }
    }
}
