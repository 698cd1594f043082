package dev.highlander.bench.locks;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.ownership.Highlander;
import dev.highlander.shedlock.HighlanderLockProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Locks and unlocks in a loop, each thread on a name of its own, with both providers in turns. {@code scripts/shedlock-speed} starts the
 * servers and passes a JDBC URL and the port of a Redis on loopback.
 */
final class LockBenchmark {
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int ROUNDS = 7;
    private static final int MOST_THREADS = 8;

    private LockBenchmark() {}

    static void main(String[] arguments) throws Exception {
        System.out.println(
                "store       threads  Highlander/s  ShedLock/s  ratio (median of " + ROUNDS + " rounds, range)");
        postgres(arguments[0]);
        redis(Integer.parseInt(arguments[1]));
    }

    private static void postgres(String url) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            jdbc.execute(
                    "create table if not exists shedlock (name varchar(64) primary key, lock_until timestamp not null,"
                            + " locked_at timestamp not null, locked_by varchar(255) not null)");
            try (Highlander highlander = Highlander.builder().restartWait(false).connect(pool)) {
                compare("PostgreSQL", new HighlanderLockProvider(highlander.store()), new JdbcTemplateLockProvider(
                        JdbcTemplateLockProvider.Configuration.builder().withJdbcTemplate(jdbc).usingDbTime().build()));
            }
        }
    }

    private static void redis(int port) throws Exception {
        LettuceConnectionFactory factory = new LettuceConnectionFactory("127.0.0.1", port);
        factory.afterPropertiesSet();
        try (Highlander highlander = Highlander.builder().restartWait(false).connect("redis://127.0.0.1:" + port)) {
            compare("Redis", new HighlanderLockProvider(highlander.store()), new RedisLockProvider(factory));
        } finally {
            factory.destroy();
        }
    }

    private static void compare(String store, LockProvider ours, LockProvider theirs) throws Exception {
        for (int threads : new int[]{1, MOST_THREADS}) {
            rate(ours, threads, WARM_UP);
            rate(theirs, threads, WARM_UP);
            List<Double> ourRates = new ArrayList<>();
            List<Double> theirRates = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                ourRates.add(rate(ours, threads, ROUND));
                theirRates.add(rate(theirs, threads, ROUND));
            }
            List<Double> ratios = IntStream.range(0, ROUNDS).mapToObj(i -> ourRates.get(i) / theirRates.get(i)).sorted()
                    .toList();
            System.out.printf(Locale.ROOT, "%-11s %7d %13.0f %11.0f  %.2f (%.2f to %.2f)%n", store, threads,
                    median(ourRates),
                    median(theirRates), median(ratios), ratios.getFirst(), ratios.getLast());
        }
    }

    /** Returns the lock and unlock cycles per second. */
    private static double rate(LockProvider provider, int threads, Duration length) throws Exception {
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            long start = System.nanoTime();
            List<Callable<Long>> loops = IntStream.range(0, threads)
                    .<Callable<Long>>mapToObj(i -> () -> loop(provider, "job-" + i, start + length.toNanos())).toList();
            long pairs = 0;
            for (Future<Long> loop : executor.invokeAll(loops)) {
                pairs += loop.get();
            }
            return pairs * 1e9 / (System.nanoTime() - start);
        }
    }

    private static long loop(LockProvider provider, String name, long end) {
        long pairs = 0;
        while (System.nanoTime() - end < 0) {
            provider.lock(new LockConfiguration(ClockProvider.now(), name, Duration.ofSeconds(30), Duration.ZERO))
                    .orElseThrow(
                            () -> new IllegalStateException("lock " + name + " was refused, expected it to be free"))
                    .unlock();
            pairs++;
        }
        return pairs;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
