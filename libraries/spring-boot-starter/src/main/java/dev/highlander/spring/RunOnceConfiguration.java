package dev.highlander.spring;

import java.time.InstantSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers the AOP proxy that intercepts {@link RunOnce} methods. Spring creates these beans before all others, so
 * they look up the store lazily.
 */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
@Import(RunOnceConfiguration.Proxies.class)
final class RunOnceConfiguration {
    /** Outside a transaction's advice, so that the commit comes before the release. */
    private static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 100;

    private RunOnceConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Jobs highlanderJobs(ConfigurableListableBeanFactory beans) {
        return new Jobs(new EmbeddedValueResolver(beans), InstantSource.system());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor highlanderRunOnceAdvisor(ObjectProvider<Jobs> jobs, ObjectProvider<JobRunner> runner) {
        DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(
                new AnnotationMatchingPointcut(null, RunOnce.class, true), new RunOnceInterceptor(jobs, runner));
        advisor.setOrder(ORDER);
        return advisor;
    }

    /** Boot registers the proxy creator as well, but not with {@code spring.aop.auto=false}; every replica would then run every job. */
    static final class Proxies implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }
}
