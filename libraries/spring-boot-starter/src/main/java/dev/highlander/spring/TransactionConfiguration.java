package dev.highlander.spring;

import dev.highlander.ownership.LeaseStore;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.transaction.TransactionExecutionListener;

/** Registers the {@link CommitGuard} if Spring's transaction support is on the class path. */
@Configuration(proxyBeanMethods = false)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
@ConditionalOnClass(TransactionExecutionListener.class)
final class TransactionConfiguration {
    private TransactionConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CommitGuard highlanderCommitGuard(ObjectProvider<LeaseStore> store, ObjectProvider<Jobs> jobs,
            ConfigurableListableBeanFactory beans) {
        return new CommitGuard(store, jobs, beans);
    }
}
