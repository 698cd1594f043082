package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardStoreUrlTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            redis://host:6379/2 redis://host:6379/2
            rediss://:***@host:6379 rediss://host:6379
            redis-sentinel://ann:***@a:26379,b:26379#main redis-sentinel://a:26379,b:26379#main
            postgres://ann:***@host/db postgres://ann@host/db
            postgres://host/db?password=*** postgres://host/db
            postgres://host/db?password=***&sslmode=require&sslpassword=*** postgres://host/db?sslmode=require
            """)
    void anAgentGetsNeitherAPasswordNorItsMask(String shown, String given) {
        assertThat(GuardStoreUrl.withoutMasks(shown)).isEqualTo(given);
    }
}
