package dev.highlander.spring;

import dev.highlander.ownership.LeaseManager;
import java.time.InstantSource;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Registers the Actuator endpoint {@code highlander} if Actuator is on the class path. Actuator's own settings decide
 * whether the endpoint is exposed.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(Endpoint.class)
final class EndpointConfiguration {
    @Bean
    JobsEndpoint highlanderEndpoint(Jobs jobs, LeaseManager leases, LeaseNames names) {
        return new JobsEndpoint(jobs, leases, names, InstantSource.system());
    }
}
