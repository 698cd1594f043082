package dev.highlander.spring;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the health indicator {@code highlander} on Spring Boot 4. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnProperty(name = "management.health.highlander.enabled", matchIfMissing = true)
final class Boot4HealthConfiguration {
    @Bean
    HealthIndicator highlanderHealthIndicator(StoreCheck check) {
        return () -> {
            StoreCheck.Result result = check.run();
            return Health.status(result.status()).withDetails(result.details()).build();
        };
    }
}
