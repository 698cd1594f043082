package dev.highlander.spring;

import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the health indicator {@code highlander} on Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnProperty(name = "management.health.highlander.enabled", matchIfMissing = true)
final class Boot3HealthConfiguration {
    @Bean
    HealthIndicator highlanderHealthIndicator(StoreCheck check) {
        return () -> {
            StoreCheck.Result result = check.run();
            return Health.status(result.status()).withDetails(result.details()).build();
        };
    }
}
